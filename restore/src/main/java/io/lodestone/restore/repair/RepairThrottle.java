package io.lodestone.restore.repair;

import io.lodestone.api.FailureText;
import io.lodestone.api.FileFailures;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.api.Remedy;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.repair.Refusals.Outcome;
import io.lodestone.restore.repair.Refusals.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Backs off and reports when repairs fail. A repair that is not due fails instead of waiting, since
 * a recovery by hand would have to wait behind it. Used for one attempt.
 */
@NullMarked
final class RepairThrottle {
  private static final int NOTES_SEARCHED = 10;
  private static final Reason INTERRUPTED =
      new Reason(
          "the repair was interrupted several times",
          "check its log and its memory limit, or recover by hand",
          List.of(RecoveryRemedy.RECOVER_BY_HAND));

  private final RepairSite site;
  private final String finding;
  private final RepairBackup backup;
  private final RepairListener listener;
  private final AdvisoryFile<Refusals> file;
  private final Refusals earlier;
  private Outcome outcome = Outcome.REFUSED;

  /**
   * @param finding what is wrong with the data
   */
  RepairThrottle(RepairSite site, String finding, RepairBackup backup, RepairListener listener) {
    this.site = site;
    this.finding = finding;
    this.backup = backup;
    this.listener = listener;
    this.file = site.refusals();
    this.earlier = file.read().orElse(Refusals.NONE);
  }

  /** Repeats the last refusal until the next attempt is due. */
  void requireDue() throws InterruptedException {
    if (earlier.isPaused(finding, site.now()) && Files.notExists(site.emptyMarker())) {
      reportIfDue(earlier);
      Reason reason = earlier.reason();
      throw new LodestoneException(
              reason.message()
                  + "; the next attempt is at "
                  + Quantities.time(earlier.retryAt())
                  + ", or once you delete "
                  + (site.isContainer() ? "the pod" : file.path()),
              reason.hint())
          .remediedBy(reason.remedies().toArray(Remedy[]::new));
    }
  }

  /** Records the attempt in advance, so that one which crashes backs off too. */
  void beginCostlyWork() {
    outcome = Outcome.REFUSED_AFTER_COSTLY_WORK;
    save(earlier.after(Outcome.INTERRUPTED, finding, INTERRUPTED, site.now()));
  }

  void recordFailure(Exception failure) throws InterruptedException {
    Refusals next = earlier.after(outcome, finding, reasonOf(failure), site.now());
    save(next);
    reportIfDue(next);
  }

  private static Reason reasonOf(Exception failure) {
    String message = RedactedAddresses.text(FailureText.of(failure));
    if (!(failure instanceof LodestoneException known)) {
      return new Reason(message, FileFailures.hint(failure), List.of());
    }
    return new Reason(
        message,
        known.hint(),
        known.remedies().stream()
            .filter(RecoveryRemedy.class::isInstance)
            .map(RecoveryRemedy.class::cast)
            .toList());
  }

  private void reportIfDue(Refusals refusals) throws InterruptedException {
    if (!refusals.isReportDue(site.now())) {
      return;
    }
    Reason reason = refusals.reason();
    RepairNote note =
        site.note(
            "could not start, because "
                + finding
                + ". It was not repaired: "
                + reason.message()
                + "; "
                + reason.hint());
    Optional<RepairBackup.Newest> newest = backup.newestIfReadable();
    if (newest.isEmpty() || !isRecorded(note, newest.get().lineage())) {
      listener.startFailing(note, reason.remedies());
      newest.ifPresent(any -> backup.record(note));
    }
    save(refusals.reportedAt(site.now()));
  }

  /** A container without a volume for its temporary files forgets its reports at each restart. */
  private boolean isRecorded(RepairNote note, Lineage lineage) {
    Instant lastStart = site.journal().seen().map(RepairJournal.Seen::at).orElse(Instant.EPOCH);
    try {
      return new RepositorySource(backup.source().repository(), lineage)
          .notes().newest(RepairNote.SERIES, RepairNote.class, NOTES_SEARCHED).stream()
              .filter(
                  old ->
                      old.at().isAfter(lastStart)
                          && Duration.between(old.at(), note.at()).toDays() == 0)
              .map(RepairNote::text)
              .filter(text -> text.startsWith(site.note("").text()))
              .map(Refusals::withoutNumbers)
              .anyMatch(Refusals.withoutNumbers(note.text())::equals);
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      listener.warning("cannot read earlier reports: " + FailureText.of(e));
      return false;
    }
  }

  private void save(Refusals refusals) {
    try {
      file.write(refusals);
    } catch (IOException e) {
      listener.warning(
          "cannot record the attempt, so retries do not back off: " + FailureText.of(e));
    }
  }
}
