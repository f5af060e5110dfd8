package io.lodestone.migrate;

import io.lodestone.api.Remedy;
import io.lodestone.client.CompactionProbe;
import io.lodestone.client.EtcdConnection;
import io.lodestone.compare.ClusterComparison;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.lockstep.RevisionReplaySink;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Verifies that source and destination are equal, in two comparisons. The first one is made before
 * writes on the source are stopped. So a difference, or a member that does not answer, is found
 * before any writer has to wait. The second one is made after writes were stopped, and is the
 * proof. If it fails, the caller allows writes again at once.
 */
final class CutoverVerification {
  private static final int REHEARSALS = 3;

  private final EtcdConnection source;
  private final EtcdConnection destination;
  private final RevisionReplaySink sink;
  private final ClusterComparison comparison;
  private final MigrationStateTracker tracker;

  CutoverVerification(
      EtcdConnection source,
      EtcdConnection destination,
      RevisionReplaySink sink,
      ClusterComparison comparison,
      MigrationStateTracker tracker) {
    this.source = source;
    this.destination = destination;
    this.sink = sink;
    this.comparison = comparison;
    this.tracker = tracker;
  }

  /**
   * Compares both sides while the source still accepts writes. So a member that does not respond or
   * has other data is found before any writer has to wait, and steps that are slow only the first
   * time are done. Each member reads its complete database.
   */
  void rehearse() throws IOException, InterruptedException {
    long begun = System.nanoTime();
    for (int attempt = 0; attempt < REHEARSALS; attempt++) {
      sink.compact(new CompactionProbe(source).compactRevision());
      Optional<ComparisonResult> found = comparison.keysIfComparableAt(sink.revision());
      if (found.isPresent()) {
        requireEqual(found.get());
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
        tracker
            .journal()
            .note(
                Event.REHEARSED,
                Map.of("proof", found.get().proof().name(), "millis", Long.toString(millis)));
        return;
      }
    }
  }

  /** Fails, with {@code hint}, if users or roles are not those of the source. */
  void requireSameUsers(String hint, Remedy... remedies) {
    List<String> differences = comparison.users();
    if (!differences.isEmpty()) {
      throw new VerificationException(
              "users and roles are not those of the source any more: "
                  + String.join(", ", differences),
              hint)
          .remediedBy(remedies);
    }
  }

  /**
   * Proves that the destination equals the source, whose last revision is {@code last}. Fails
   * otherwise.
   */
  void prove(long last) throws IOException, InterruptedException {
    tracker.enter(Phase.ALIGN);
    align();
    tracker.enter(Phase.CONSISTENCY_CHECK);
    compare(last);
    tracker.checkRequests();
  }

  private void align() throws InterruptedException {
    sink.compact(new CompactionProbe(source).compactRevision());
    sink.alignLeases(source.leases());
  }

  private void compare(long last) throws IOException, InterruptedException {
    ComparisonResult result = comparison.keysAtRest(last);
    requireStandstill(last);
    requireEqual(result);
    tracker
        .journal()
        .note(
            Event.PROVED,
            Map.of(
                "proof",
                result.proof().name(),
                "compactRevision",
                Long.toString(result.compactRevision()),
                "members",
                Integer.toString(result.hashes().size())));
  }

  private static void requireEqual(ComparisonResult result) {
    if (!result.equal()) {
      throw new VerificationException(
          "source and destination differ at revision " + result.revision() + ": " + result.shown(),
          "give this destination up and seed another one; the source takes writes");
    }
  }

  private void requireStandstill(long last) {
    long head = source.revision();
    if (head != last) {
      throw new VerificationException(
              "the source went on to revision " + head + " behind its fence, which was at " + last,
              "stop all writers, and leases that expire, or fence the source with an alarm")
          .remediedBy(MigrationRemedy.ALARM_FENCE);
    }
    long reached = destination.revision();
    if (reached != last) {
      throw new VerificationException(
          "the destination is at revision "
              + reached
              + " where the source ended at "
              + last
              + ": somebody else wrote to it",
          "the source takes writes again; give this destination up and seed another one");
    }
  }
}
