package io.lodestone.backup.status;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.files.FileSets;
import io.lodestone.restore.machine.FileReferences;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reports the files that a replaced machine would need, and that the backup lacks. */
@NullMarked
final class KeptFileWarnings {
  private KeptFileWarnings() {}

  static List<BackupStatus.Remark> of(FileSets sets) throws IOException {
    List<BackupStatus.Remark> warnings = new ArrayList<>();
    for (String host : sets.hosts()) {
      try {
        List<String> missing =
            FileReferences.notKept(sets.at(host, Instant.MAX).orElseThrow().files());
        if (!missing.isEmpty()) {
          warnings.add(
              new BackupStatus.Remark(
                  "the settings of "
                      + host
                      + " name files that are not kept: "
                      + String.join(", ", missing),
                  "check that they exist there, and add them to keep-files",
                  List.of()));
        }
      } catch (LodestoneException e) {
        warnings.add(
            new BackupStatus.Remark(
                "the kept files of " + host + " cannot be read: " + e.getMessage(),
                e.hint(),
                e.remedies()));
      }
    }
    return warnings;
  }
}
