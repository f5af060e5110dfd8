package io.lodestone.console.page;

import io.lodestone.console.monitor.BackupHealth;
import io.lodestone.console.monitor.Concern;
import io.lodestone.console.text.Formats;
import io.lodestone.repository.verdict.BackupVerdict;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Answers "Can I restore?" by putting the backup's verdict into words.
 *
 * @param oldest the time of the oldest point that can be restored; {@code newest} is that of the
 *     newest
 */
public record RestoreReadiness(
    Answer answer, String text, Optional<Instant> oldest, Optional<Instant> newest) {
  /** The short answer. */
  public enum Answer {
    YES("Yes.", "fine"),
    /** The backup is sound, but no agent extends it, or it lags. */
    NOT_THE_LATEST("Yes, but the backup is not keeping up.", "warning"),
    /** Some point can be restored, but the verdict has a problem. */
    NEEDS_ATTENTION("The backup has a problem.", "problem"),
    NO("No.", "problem"),
    UNKNOWN("Unknown.", "warning");

    private final String words;
    private final String tone;

    Answer(String words, String tone) {
      this.words = words;
      this.tone = tone;
    }

    public String words() {
      return words;
    }

    /** The class in the style sheet. */
    public String tone() {
      return tone;
    }
  }

  /** From the last poll. */
  static RestoreReadiness of(Optional<BackupHealth> polled, List<Concern> concerns) {
    if (polled.isEmpty()) {
      return without(Answer.NO, "This cluster has no backup that the console knows of.");
    }
    BackupHealth backup = polled.get();
    if (backup.failure().isPresent()) {
      return without(Answer.UNKNOWN, "The repository cannot be read.");
    }
    if (backup.verdict().isEmpty()) {
      return backup.polledAt().isEmpty()
          ? without(Answer.UNKNOWN, "Checking the repository…")
          : without(Answer.NO, "The repository has no backup under this cluster's ID.");
    }
    boolean lags =
        concerns.stream()
            .anyMatch(
                concern ->
                    concern.kind() == Concern.Kind.NO_AGENT
                        || concern.kind() == Concern.Kind.BACKUP_DELAYED);
    return of(backup.verdict().get(), Timeline.of(backup.restorable()), lags);
  }

  static RestoreReadiness of(BackupVerdict verdict, Optional<Timeline> points, boolean lags) {
    if (verdict.has(BackupVerdict.Kind.UNREADABLE)) {
      return without(Answer.NO, "The console's keys cannot read the backup.");
    }
    if (points.isEmpty() || verdict.restorable().isEmpty()) {
      return without(Answer.NO, "No point in the backup can be restored.");
    }
    Answer sound = lags ? Answer.NOT_THE_LATEST : Answer.YES;
    return new RestoreReadiness(
        verdict.problem().isPresent() ? Answer.NEEDS_ATTENTION : sound,
        "The newest restore point is revision " + Formats.number(points.get().lastRevision()) + ".",
        Optional.of(points.get().from()),
        Optional.of(points.get().to()));
  }

  private static RestoreReadiness without(Answer answer, String text) {
    return new RestoreReadiness(answer, text, Optional.empty(), Optional.empty());
  }
}
