package io.lodestone.restore.recover;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.restore.plan.RecoveryListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the outage journals of a recovery's machines, and adds them to the backup. Only {@link
 * #store} writes. Confined to one thread.
 */
@NullMarked
final class BackupCatchUp {
  private final Surveyor surveyor;
  private final RecoveryListener listener;
  private final List<OutageJournals.Found> pending = new ArrayList<>();
  private final List<LeftOut> leftOut = new ArrayList<>();
  private Optional<Lineage> lineage = Optional.empty();
  private boolean hasLooked;

  private record LeftOut(long revision, String description) {}

  BackupCatchUp(Surveyor surveyor) {
    this.surveyor = surveyor;
    this.listener = surveyor.listener();
  }

  /** Describes the journals that are ahead of the backup, and still to be stored. */
  List<String> pending() throws IOException, InterruptedException {
    if (!hasLooked && surveyor.source() instanceof RepositoryRecoverySource source) {
      lineage = source.currentLineage();
      if (lineage.isPresent()) {
        try (OutageJournals journals = open()) {
          for (RecoveryHosts.Host host : surveyor.hosts().all()) {
            pending.addAll(find(journals, host));
          }
        }
      }
    }
    hasLooked = true;
    return pending.stream().map(OutageJournals.Found::describe).toList();
  }

  /** Returns the revision that the backup will reach with those journals; 0 if there are none. */
  long revisionToStore() {
    return pending.stream().mapToLong(OutageJournals.Found::revision).max().orElse(0);
  }

  /** Stores the {@link #pending} journals. What the repository does not take is left out. */
  void store() throws InterruptedException {
    try (OutageJournals journals = open()) {
      for (OutageJournals.Found found : pending) {
        journals.store(found).ifPresent(failure -> leaveOut(found.revision(), failure));
      }
    }
    pending.clear();
  }

  /** Leaves the journals out, since another machine has chosen the point without them. */
  void skip() throws IOException, InterruptedException {
    List<String> unused = pending();
    pending.forEach(
        found ->
            leaveOut(
                found.revision(),
                found.describe() + ", and the plan that has begun leaves them out"));
    pending.clear();
  }

  private void leaveOut(long revision, String description) {
    listener.warning(description);
    leftOut.add(new LeftOut(revision, description));
  }

  /** Describes the journals that will not be stored, and that go beyond this revision. */
  List<String> leftOut(long revision) {
    return leftOut.stream()
        .filter(journal -> journal.revision() > revision)
        .map(LeftOut::description)
        .toList();
  }

  private OutageJournals open() {
    RecoveryHosts hosts = surveyor.hosts();
    return new OutageJournals(
        (RepositoryRecoverySource) surveyor.source(),
        lineage.orElseThrow(),
        hosts.time(),
        hosts::createScratch,
        listener);
  }

  private List<OutageJournals.Found> find(OutageJournals journals, RecoveryHosts.Host host)
      throws InterruptedException {
    try {
      return journals.find(host.name(), host.steps());
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      // An unread journal may reach any revision.
      leaveOut(
          Long.MAX_VALUE,
          "cannot look for an outage journal on "
              + host.name()
              + ", which may have later writes: "
              + FailureText.of(e));
      return List.of();
    }
  }
}
