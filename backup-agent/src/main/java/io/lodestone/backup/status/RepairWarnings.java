package io.lodestone.backup.status;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.repair.RepairNote;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reports the automatic repairs of the last week. Stateless. */
@NullMarked
final class RepairWarnings {
  private static final Duration SHOWN_FOR = Duration.ofDays(7);
  private static final int MOST_OF_LINEAGE = 5;

  private RepairWarnings() {}

  /**
   * @param earlier the newest first. A restore leaves its note with the lineage that it ends
   */
  static List<BackupStatus.Remark> read(
      Repository repository, Lineage current, List<BackupStatus.Earlier> earlier, Instant now)
      throws IOException {
    Instant since = now.minus(SHOWN_FOR);
    List<BackupStatus.Remark> warnings = new ArrayList<>(read(repository, current, since));
    for (BackupStatus.Earlier one : earlier) {
      warnings.addAll(read(repository, one.coverage().lineage(), since));
      if (one.coverage().ranges().stream().anyMatch(range -> range.from().isBefore(since))) {
        break;
      }
    }
    return warnings;
  }

  private static List<BackupStatus.Remark> read(
      Repository repository, Lineage lineage, Instant since) throws IOException {
    try {
      return new RepositorySource(repository, lineage)
          .notes().newest(RepairNote.SERIES, RepairNote.class, MOST_OF_LINEAGE).stream()
              .filter(note -> note.at().isAfter(since))
              .map(
                  note ->
                      new BackupStatus.Remark(
                          "at " + Quantities.time(note.at()) + ", " + note.text(),
                          "find out why, and check that member's disk",
                          List.of()))
              .toList();
    } catch (LodestoneException e) {
      return List.of(
          new BackupStatus.Remark(
              "a member was repaired, but the report cannot be read: " + e.getMessage(),
              e.hint(),
              e.remedies()));
    }
  }
}
