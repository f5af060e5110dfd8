package io.lodestone.restore.users;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.lodestone.api.authpb.UserAddOptions;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.UserState;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Passwords that replace those of a source. The auth revision rises as it would in etcd, so that
 * older tokens are rejected and a backup notices the change. Immutable.
 */
public final class Passwords {
  public static final Passwords NONE = new Passwords(Map.of());

  private static final int DIGEST_DIGITS = 16;

  private final ImmutableSortedMap<String, ByteString> hashes;

  /**
   * @param hashes by user; an empty one takes the password away
   */
  Passwords(Map<String, ByteString> hashes) {
    this.hashes = ImmutableSortedMap.copyOf(hashes);
  }

  Set<String> users() {
    return hashes.keySet();
  }

  /** Identifies these passwords, if there are any. Reveals nothing, since the hashes are salted. */
  public Optional<String> digest() {
    Hasher hasher = Hashing.sha256().newHasher();
    hashes.forEach((user, hash) -> hasher.putUnencodedChars(user).putBytes(hash.toByteArray()));
    return Optional.of(hasher.hash().toString().substring(0, DIGEST_DIGITS))
        .filter(any -> !hashes.isEmpty());
  }

  StreamItem applyTo(StreamItem item) {
    if (item instanceof AuthState auth) {
      return new AuthState(auth.enabled(), auth.authRevision() + hashes.size());
    }
    if (item instanceof UserState state) {
      ByteString hash = hashes.get(state.user().getName().toStringUtf8());
      if (hash != null) {
        return new UserState(
            state.user().toBuilder()
                .setPassword(hash)
                .setOptions(UserAddOptions.newBuilder().setNoPassword(hash.isEmpty()))
                .build());
      }
    }
    return item;
  }

  /** Returns the stream with these passwords. Closing the result closes {@code stream}. */
  public RevisionStream applyTo(RevisionStream stream) {
    if (hashes.isEmpty()) {
      return stream;
    }
    return new RevisionStream() {
      @Override
      public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
        return stream.poll(maxWait).map(item -> applyTo(item));
      }

      @Override
      public void close() throws IOException {
        stream.close();
      }
    };
  }
}
