package io.lodestone.revisions.leases;

import com.google.common.hash.Hashing;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LeaseId;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a cluster changes when it goes back to an earlier point, so that no lock gets two holders.
 * Grant the {@link #standIns}, write the {@link #keys}, then remove the {@link #ended} leases.
 *
 * <p>The client of an ended lease learns of that at its next renewal. Until then it may trust its
 * lock, so its keys stay under a <em>stand-in</em>: a lease with the same TTL and an id that no
 * client knows. Nobody renews a stand-in, so it frees the lock after one TTL.
 *
 * <p>Confined to one thread at a time.
 */
public final class LeaseEndings implements Closeable {
  private static final long MEMORY_BYTES = 8 << 20;

  private final KnownLeases known;
  private final SpillingMap rows;
  private final Set<LeaseId> ended = new TreeSet<>();
  private final Map<LeaseId, LeaseState> standIns = new TreeMap<>();
  private Optional<HolderChanges> changes = Optional.empty();

  /** Reads keys in ascending order. */
  @FunctionalInterface
  public interface Keys {
    /** Returns the next key, or empty at the end. */
    Optional<KeyValue> next() throws IOException;
  }

  LeaseEndings(Path scratch, KnownLeases known) {
    this.known = known;
    this.rows = new SpillingMap(scratch, MEMORY_BYTES);
  }

  /** Returns the keys whose holder changed; empty if that is unknown, and all leases end. */
  public Optional<HolderChanges> changes() {
    return changes;
  }

  /** Returns the leases of the point that end, in ascending order. */
  public List<LeaseId> ended() {
    return List.copyOf(ended);
  }

  public List<LeaseState> standIns() {
    return List.copyOf(standIns.values());
  }

  /**
   * Returns the keys to write, each with its value and stand-in. Its creation revision and version
   * are those of the point, or 0 if the point does not have the key.
   */
  public Keys keys() {
    EntryCursor entries = rows.entries(KeyRange.all());
    return () ->
        entries.next() ? Optional.of(KeyValue.parseFrom(entries.value())) : Optional.empty();
  }

  /** Returns whether the point stays exactly as it is. */
  public boolean isEmpty() {
    return ended.isEmpty() && standIns.isEmpty();
  }

  KnownLeases known() {
    return known;
  }

  void end(LeaseId lease) {
    ended.add(lease);
  }

  boolean ends(LeaseId lease) {
    return ended.contains(lease);
  }

  /** Writes this key under the stand-in of its lease. */
  void keep(KeyValue row) throws IOException {
    LeaseState standIn = standIns.computeIfAbsent(new LeaseId(row.getLease()), this::standInFor);
    rows.put(row.getKey(), row.toBuilder().setLease(standIn.id().value()).build().toByteString());
  }

  /** Every member must choose the same id. It is positive, like those that etcd chooses. */
  private LeaseState standInFor(LeaseId lease) {
    long id = lease.value();
    do {
      id = Hashing.sha256().hashLong(id).asLong() & Long.MAX_VALUE;
    } while (id == 0 || known.atPoint().containsKey(new LeaseId(id)));
    return new LeaseState(new LeaseId(id), known.ttlSeconds(lease), 0);
  }

  void explainBy(HolderChanges found) {
    changes = Optional.of(found);
  }

  @Override
  public void close() throws IOException {
    rows.close();
  }
}
