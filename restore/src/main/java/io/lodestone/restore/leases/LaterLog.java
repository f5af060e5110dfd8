package io.lodestone.restore.leases;

import com.google.common.collect.Comparators;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.RepositorySource;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.leases.HolderChanges;
import io.lodestone.revisions.leases.LeaseLookup;
import io.lodestone.revisions.leases.LeaseRepairStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The part of a lineage after a restored point. A restore does not depend on it, so a failure to
 * read it is only a warning. Immutable.
 */
public final class LaterLog implements LeaseLookup {
  /** At 200 leases a poll, an agent has caught up with a burst of 100,000 within this time. */
  private static final Duration LOOK_AHEAD = Duration.ofMinutes(10);

  private final RepositorySource lineage;
  private final long revision;
  private final Consumer<String> warnings;

  /**
   * @param lineage up to its end
   * @param revision the restored point
   */
  public LaterLog(RepositorySource lineage, long revision, Consumer<String> warnings) {
    this.lineage = lineage.withoutDetours();
    this.revision = revision;
    this.warnings = warnings;
  }

  @Override
  public Map<LeaseId, LeaseState> find(Set<LeaseId> wanted) throws InterruptedException {
    Map<LeaseId, LeaseState> found = new HashMap<>();
    // From the revision before, to include entries that have leases but no newer revision.
    try (RevisionStream later = lineage.openAfter(revision - 1)) {
      Instant limit = Instant.MAX;
      boolean inBase = false;
      while (found.size() < wanted.size()) {
        StreamItem item = later.next();
        inBase |= item instanceof BaseStart;
        if (item instanceof LeaseState lease && wanted.contains(lease.id())) {
          found.putIfAbsent(lease.id(), lease);
        } else if (item instanceof Complete mark && mark.revision() >= revision) {
          if (mark.at().isAfter(limit)) {
            break;
          }
          limit = Comparators.min(limit, mark.at().plus(LOOK_AHEAD));
        } else if (item instanceof End || (inBase && item instanceof RevisionRecord)) {
          break; // a base lists all leases before its first record
        }
      }
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      warnings.accept("cannot look for leases after revision " + revision + ": " + e.getMessage());
    }
    return found;
  }

  /**
   * Returns the keys whose holder changed, or warns and returns empty if that cannot be found out
   * within {@code budget}. Reads at most what a restore of the newest state would.
   *
   * @param point has been read to its end
   */
  public Optional<HolderChanges> holderChanges(LeaseRepairStream point, Duration budget)
      throws InterruptedException {
    if (!point.hasLeases()) {
      return Optional.of(HolderChanges.NONE);
    }
    String unknown = "leased keys may have changed their holder after revision " + revision;
    try (RevisionStream later = lineage.openFromStateAt(revision)) {
      Optional<HolderChanges> changes = point.compareHolders(later, budget);
      if (changes.isEmpty()) {
        warnings.accept(unknown + "; the restore's plan takes the time to list them");
      }
      return changes;
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      warnings.accept(unknown + ", and the later backup cannot be read: " + e.getMessage());
      return Optional.empty();
    }
  }
}
