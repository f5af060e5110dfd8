package io.lodestone.revisions.digest;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.RoleState;
import io.lodestone.revisions.StreamItem.UserState;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.jspecify.annotations.NullMarked;

/**
 * Hashes the state that one base and its changes leave in a member: rows, leases, users, roles and
 * the start revision. Times and remaining TTLs do not count, so the log of an idle cluster gives
 * the same digest while it grows. Holds an entry for each lease, user and role. Confined to one
 * thread.
 */
@NullMarked
public final class StateDigest {
  private final Hasher hasher = Hashing.murmur3_128().newHasher();
  private final Map<Long, Long> grantedTtlSeconds = new TreeMap<>();
  private final Map<ByteString, ByteString> users = byName();
  private final Map<ByteString, ByteString> roles = byName();
  private AuthState auth = AuthState.INITIAL;
  private long compacted = Compaction.NEVER.scheduled();
  private long revision;

  public void add(StreamItem item) {
    if (item instanceof RevisionRecord row) {
      hasher.putLong(row.main()).putLong(row.revision().sub()).putBoolean(row.tombstone());
      put(row.value());
    } else if (item instanceof Complete mark) {
      revision = mark.revision();
    } else if (item instanceof LeaseState lease) {
      grantedTtlSeconds.put(lease.id().value(), lease.grantedTtlSeconds());
    } else if (item instanceof LeaseGone gone) {
      grantedTtlSeconds.remove(gone.id().value());
    } else if (item instanceof Compaction compaction) {
      compacted = Math.max(compacted, compaction.scheduled());
    } else if (item instanceof AuthState state) {
      auth = state;
    } else if (item instanceof UserState state) {
      users.put(state.user().getName(), state.user().toByteString());
    } else if (item instanceof RoleState state) {
      roles.put(state.role().getName(), state.role().toByteString());
    }
  }

  /** Returns the digest in hex. Call it once, after the last item. */
  public String finish(StoreImportOptions rules) {
    long start = rules.startRevision(revision);
    hasher.putLong(start).putLong(rules.bumpRevisions() > 0 ? start : compacted);
    hasher.putUnencodedChars(rules.leases().name()).putInt(grantedTtlSeconds.size());
    grantedTtlSeconds.forEach((id, ttl) -> hasher.putLong(id).putLong(ttl));
    hasher.putBoolean(auth.enabled()).putLong(auth.authRevision()).putInt(users.size());
    users.values().forEach(this::put);
    roles.values().forEach(this::put);
    return hasher.hash().toString();
  }

  /** Two checksums in hardware give 64 bits, in a fraction of the time that Murmur3 would take. */
  private void put(ByteString bytes) {
    byte[] copy = bytes.toByteArray();
    Checksum castagnoli = new CRC32C();
    Checksum ieee = new CRC32();
    castagnoli.update(copy);
    ieee.update(copy);
    hasher.putInt(copy.length).putLong(castagnoli.getValue() << Integer.SIZE | ieee.getValue());
  }

  private static Map<ByteString, ByteString> byName() {
    return new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  }
}
