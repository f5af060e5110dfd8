package io.lodestone.revisions.leases;

import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.End;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Collects the leases and leased keys of one point, to compare them with a later state. Spills to
 * disk beyond a few MiB. Confined to one thread at a time.
 */
@NullMarked
public final class LeaseHolders implements Closeable {
  private final Path scratch;
  private final LeasedKeys keys;
  private final Set<LeaseId> leases = new HashSet<>();

  /**
   * @param scratch for temporary files, if there are very many leased keys
   */
  public LeaseHolders(Path scratch) {
    this.scratch = scratch;
    this.keys = new LeasedKeys(scratch);
  }

  public void addLease(LeaseId lease) {
    leases.add(lease);
  }

  /** Adds a key, and its lease. */
  public void addKey(ByteString key, LeaseId lease) throws IOException {
    keys.put(key, lease.value());
    leases.add(lease);
  }

  public boolean isEmpty() {
    return leases.isEmpty();
  }

  /**
   * Compares the point with the newest state.
   *
   * @param toNewest leads from the point to the newest state, by changes or by a new base; the
   *     caller closes it
   * @return empty if reading it takes longer than {@code budget}
   */
  public Optional<HolderChanges> compareWith(RevisionStream toNewest, Duration budget)
      throws IOException, InterruptedException {
    return compare(keys, leases, toNewest, budget, scratch);
  }

  static Optional<HolderChanges> compare(
      LeasedKeys point, Set<LeaseId> leases, RevisionStream toNewest, Duration budget, Path scratch)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + budget.toNanos();
    try (LeasedKeys newest = new LeasedKeys(scratch)) {
      newest.putAll(point);
      for (StreamItem item = toNewest.next(); !(item instanceof End); item = toNewest.next()) {
        if (System.nanoTime() - deadline > 0) {
          return Optional.empty();
        }
        newest.accept(item);
      }
      return Optional.of(HolderChanges.between(point, newest, leases));
    }
  }

  @Override
  public void close() throws IOException {
    keys.close();
  }
}
