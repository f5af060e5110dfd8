package io.lodestone.restore.leases;

import com.google.common.collect.Comparators;
import io.lodestone.api.FailureText;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.keys.KeyServiceUnavailableException;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.leases.HolderChanges;
import io.lodestone.revisions.leases.LeaseEndingStream;
import io.lodestone.revisions.leases.LeaseEndings;
import io.lodestone.revisions.leases.LeaseHolders;
import io.lodestone.revisions.leases.LeaseLookup;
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
 * The part of a lineage after a restored point. It tells which leases must end, and the TTLs of
 * those that were recorded late. Damage in it does not fail a restore. Immutable.
 */
public final class LaterLog implements LeaseLookup, LeaseEndingStream.Decision {
  /** At 200 leases a poll, an agent has caught up with a burst of 100,000 within this time. */
  private static final Duration LOOK_AHEAD = Duration.ofMinutes(10);

  private final RepositorySource lineage;
  private final long revision;
  private final Complete end;
  private final Consumer<String> warnings;

  /**
   * @param lineage up to its end
   * @param revision the restored point
   * @param end the mark up to which holders are compared; the same for all members of a cluster
   */
  public LaterLog(
      RepositorySource lineage, long revision, Complete end, Consumer<String> warnings) {
    this.lineage = lineage.withoutDetours();
    this.revision = revision;
    this.end = end;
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

  /** Returns whether a key can have changed between the point and the end mark. */
  public boolean hasLaterRevisions() {
    return end.revision() > revision;
  }

  /**
   * Ends the leases whose keys changed their holder, or all if the log is damaged. Reads at most
   * what a restore of the newest state would. Fails if the failure may pass, or may hit only this
   * machine: other members would end other leases.
   */
  @Override
  public Optional<LeaseEndings> decide(LeaseHolders point)
      throws IOException, InterruptedException {
    return decide(point, false);
  }

  /** Like {@link #decide}, and ends all other leases too. */
  public Optional<LeaseEndings> endAll(LeaseHolders point)
      throws IOException, InterruptedException {
    return decide(point, true);
  }

  private Optional<LeaseEndings> decide(LeaseHolders point, boolean endsAll)
      throws IOException, InterruptedException {
    try (RevisionStream later = lineage.endingWith(end).openFromStateAt(revision)) {
      return Optional.of(endsAll ? point.endChangedAndOthers(later) : point.endChanged(later));
    } catch (IOException
        | UncheckedIOException
        | UnreachableStoreException
        | RefusedStoreException
        | KeyServiceUnavailableException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw new LodestoneException(
          "cannot check which locks changed their holder after revision "
              + revision
              + ": "
              + FailureText.of(e),
          "try again, or restore all members without leased keys, which needs no later revision",
          e);
    } catch (LodestoneException e) {
      LeaseEndings all = point.endAll();
      if (!all.isEmpty()) {
        warnings.accept(
            "the backup after revision "
                + revision
                + " cannot be read, so "
                + HolderChanges.EFFECT_IF_UNKNOWN
                + ": "
                + e.getMessage());
      }
      return Optional.of(all);
    }
  }
}
