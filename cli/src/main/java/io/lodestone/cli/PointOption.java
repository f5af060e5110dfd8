package io.lodestone.cli;

import io.lodestone.repository.BackupContents;
import io.lodestone.repository.BackupState;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option {@code --at}: the revision or time at which a command reads a backup. */
final class PointOption {
  @Option(
      names = "--at",
      paramLabel = "REV|TIME",
      description = "the state at this revision or time; default: the newest")
  private Optional<PointInTime> point = Optional.empty();

  BackupState state(Repository repository, Lineage lineage, BackupContents contents)
      throws IOException {
    return PointInTime.state(point, repository, lineage, contents);
  }
}
