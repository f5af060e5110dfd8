package io.lodestone.restore;

import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.leases.HolderChanges;
import io.lodestone.revisions.leases.LeaseEndingStream;
import io.lodestone.revisions.leases.LeaseEndings;
import io.lodestone.revisions.leases.LeaseHolders;
import io.lodestone.revisions.leases.LeaseRules;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The state with which a new cluster starts: the point, with a lease for every leased key, and
 * without the leases whose keys have changed their holder since. Used once, on one thread.
 */
@NullMarked
final class NewClusterState {
  private final OpenedSource source;
  private final LeaseRules rules;
  private final RestoreListener listener;
  private final Optional<LeaseEndingStream.Decision> decision;
  private Optional<HolderChanges> changes = Optional.of(HolderChanges.NONE);

  NewClusterState(OpenedSource source, Restore restore) throws IOException {
    this.source = source;
    this.rules = restore.leaseRules();
    this.listener = restore.listener();
    this.decision =
        rules.endLeases() ? source.owner().leaseDecision(listener::warning) : Optional.empty();
  }

  /** Closing the result closes the source. */
  RevisionStream open() {
    RevisionStream point = source.withLeases(rules);
    return decision.isEmpty()
        ? point
        : new LeaseEndingStream(point, rules, this::decide, RestoreSource.temporaryDirectory());
  }

  private Optional<LeaseEndings> decide(LeaseHolders point)
      throws IOException, InterruptedException {
    Optional<LeaseEndings> endings = decision.orElseThrow().decide(point);
    if (endings.isPresent()) {
      changes = endings.get().changes();
      changes.filter(known -> listener.wantsHolderChanges()).ifPresent(listener::holdersCompared);
    }
    return endings;
  }

  /** Reads the state, if any lease can end. Returns empty if the later revisions are unknown. */
  Optional<HolderChanges> holderChanges() throws IOException, InterruptedException {
    if (decision.isPresent()) {
      try (RevisionStream state = open()) {
        while (!(state.next() instanceof End)) {
          // The stream decides when it has passed the point.
        }
      }
    }
    return changes;
  }
}
