package io.lodestone.migrate.cutover;

import io.lodestone.api.FailureText;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.concurrent.Deadline;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.migrate.MigrationReport;
import io.lodestone.migrate.VerificationException;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.proof.RunningProof;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.rollback.DataPath;
import io.lodestone.migrate.rollback.Rollback;
import io.lodestone.migrate.run.RunContext;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the HashKV of both sides after the clients have moved, if only running digests were
 * compared before. It halts no member. A comparison that cannot be completed is no success.
 * Confined to the migration's thread, except for {@link #warning}.
 */
final class LateComparison implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LateComparison.class);
  private static final Duration NEVER_AGAIN = Duration.ofDays(365);
  private static final Duration RETRY = Duration.ofSeconds(3);

  private final RunContext run;
  private final DataPath data;
  private Optional<Scheduler.Repetition> task = Optional.empty();
  private volatile Optional<Attempt> attempt = Optional.empty();
  private volatile Optional<VerificationException> failure = Optional.empty();

  /** A result, or why there is none. */
  private record Attempt(Optional<ComparisonResult> result, String reason) {}

  LateComparison(RunContext run, DataPath data) {
    this.run = run;
    this.data = data;
  }

  /** Begins it, unless it runs, is not needed, or has had a result. */
  void start() {
    String proof = MigrationReport.of(run.tracker().journal().entries()).proof().orElse("");
    OptionalLong revision = revision();
    if (task.isEmpty()
        && revision.isPresent()
        && (proof.equals(RunningProof.NAME) || proof.equals(MigrationReport.INCOMPLETE_PROOF))) {
      attempt = Optional.empty();
      task =
          Optional.of(
              run.scheduler()
                  .repeatBlocking(
                      "migrate-compare",
                      NEVER_AGAIN,
                      () -> attempt = Optional.of(compare(revision.getAsLong()))));
    }
  }

  /** After a merge, there is no revision at which both sides should be equal. */
  private OptionalLong revision() {
    if (!run.tracker().stage().awaitsReturn()) {
      return OptionalLong.of(run.cutoverRevision());
    }
    String equalAt =
        run.tracker().journal().last(Event.ENDED).orElseThrow().facts().get(Rollback.EQUAL_AT);
    return equalAt == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(equalAt));
  }

  private Attempt compare(long revision) throws InterruptedException {
    Deadline restarted = run.scheduler().deadlineAfter(run.clients().restartTime());
    while (true) {
      try {
        return new Attempt(
            data.compareInBackground(revision), "revision " + revision + " is compacted");
      } catch (IOException | RuntimeException e) {
        // A restart can also cut a download short, so any failure may come from it.
        if (restarted.hasPassed()) {
          return new Attempt(Optional.empty(), FailureText.reason(e));
        }
      }
      run.scheduler().sleep(RETRY);
    }
  }

  boolean isRunning() {
    return task.isPresent();
  }

  /** Records the result, if it has just arrived. */
  void collect() {
    if (task.isEmpty() || attempt.isEmpty()) {
      return;
    }
    Attempt ended = attempt.get();
    close();
    ended.result().ifPresentOrElse(this::record, () -> recordIncomplete(ended.reason()));
    failure.ifPresent(
        e -> LOG.atError().addKeyValue("reason", e.getMessage()).log("the proof has failed"));
  }

  private void record(ComparisonResult result) {
    if (result.equal()) {
      run.tracker()
          .recordResult(
              Event.PROVED,
              Map.of(
                  "proof",
                  result.proof().name(),
                  "compactRevision",
                  Long.toString(result.compactRevision())));
      return;
    }
    String message =
        "the clients have moved, but source and destination differ at revision "
            + result.revision()
            + ": "
            + result.shown();
    run.tracker().recordResult(Event.DIFFERED, Map.of("message", message));
    VerificationException differed =
        new VerificationException(
            message,
            "find the member that differs, replace it, and run the migration again to complete it");
    differed.remediedBy(MigrationRemedy.VERIFY);
    failure = Optional.of(differed);
  }

  private void recordIncomplete(String reason) {
    String message = "the clients have moved, but HashKV could not be compared: " + reason;
    run.tracker()
        .recordResult(
            Event.PROVED, Map.of("proof", MigrationReport.INCOMPLETE_PROOF, "message", message));
    if (run.tracker().stage().awaitsReturn()) {
      failure =
          Optional.of(
              new VerificationException(
                  message,
                  "the rollback needs no further step; running digests were equal, so only damage on a member's disk is unchecked"));
      return;
    }
    VerificationException incomplete =
        new VerificationException(
            message,
            "snapshots and running digests were equal, so only damage on a member's disk since then is unchecked; fix the cause and finish again, or accept that");
    incomplete.remediedBy(MigrationRemedy.FORCE_FINISH);
    failure = Optional.of(incomplete);
  }

  /** Why the last attempt of this process has not proved both sides equal. */
  Optional<VerificationException> failure() {
    return failure;
  }

  Optional<String> warning() {
    return failure.map(Throwable::getMessage);
  }

  /** Ends an attempt that runs, and forgets the last failure. Another attempt may follow. */
  @Override
  public void close() {
    task.ifPresent(Scheduler.Repetition::close);
    task = Optional.empty();
    failure = Optional.empty();
  }
}
