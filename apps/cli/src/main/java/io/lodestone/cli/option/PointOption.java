package io.lodestone.cli.option;

import io.lodestone.repository.source.RecoveryTarget;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option {@code --at}: the revision or time at which a command reads a backup. */
public final class PointOption {
  @Option(
      names = "--at",
      paramLabel = "REV|TIME",
      description = "the state at this revision or time; default: the newest")
  private Optional<PointInTime> point = Optional.empty();

  public RecoveryTarget target() {
    return PointInTime.target(point);
  }
}
