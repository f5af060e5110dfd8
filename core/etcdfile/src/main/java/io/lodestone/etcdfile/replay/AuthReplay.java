package io.lodestone.etcdfile.replay;

import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.auth.AttachedKeys;
import io.lodestone.auth.AuthRows;
import io.lodestone.auth.AuthStore;
import io.lodestone.etcdfile.db.ItemReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Applies requests from a member's Raft log to the users and roles, and checks permissions as the
 * member did.
 */
final class AuthReplay {
  private static final int BCRYPT_COST = 10;

  private AuthReplay() {}

  /** Makes a store that still has to be loaded. */
  static AuthStore store(Supplier<ApplyRules> rules) {
    return new AuthStore(BCRYPT_COST, () -> rules.get().auth());
  }

  /** Applies a request. Returns false if the member refused it, so that it changed nothing. */
  static boolean apply(AuthStore auth, InternalRaftRequest request, AttachedKeys leases)
      throws IOException {
    try {
      auth.check(request, leases);
      if (AuthStore.isAuthRequest(request)) {
        auth.apply(0, request, AuthRows.NONE);
      }
      return true;
    } catch (StoreException refused) {
      // The client has already received the error.
      return false;
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** The keys of a lease, for {@link #apply}. */
  static AttachedKeys attachedKeys(ReplayedKeys keys) {
    return lease ->
        () -> {
          ItemReader<KeyValue> attached = keys.ofLease(lease);
          return Stream.generate(() -> next(attached))
              .takeWhile(Optional::isPresent)
              .map(key -> key.orElseThrow().getKey())
              .iterator();
        };
  }

  private static Optional<KeyValue> next(ItemReader<KeyValue> keys) {
    try {
      return keys.next();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
