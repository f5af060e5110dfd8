package io.lodestone.cli.option;

import io.lodestone.repository.source.RecoveryTarget;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options for the state to restore: the newest one, or the state at a revision or time. */
public final class RestorePointOptions {
  @Option(
      names = "--to-revision",
      paramLabel = "R",
      converter = Converters.Positive.class,
      description = "the same as --at with a revision")
  private Optional<Long> revision = Optional.empty();

  @Option(
      names = "--to-time",
      paramLabel = "T",
      description = "the same as --at with a time; only for repositories and Gardener's backups")
  private Optional<Instant> time = Optional.empty();

  @Option(
      names = "--at",
      paramLabel = "REV|TIME",
      description =
          "a revision, a time, 'before the last deletion', 'before the last mass deletion', 'before the last loss', 'before deletion FIRST-LAST' or 'before change REV'; default: the newest")
  private Optional<PointInTime> at = Optional.empty();

  @Option(names = "--latest", description = "the newest state; this is the default")
  private boolean latest;

  /** What is wrong with the options, if anything. */
  public Optional<String> misuse() {
    long named =
        Stream.of(revision.isPresent(), time.isPresent(), at.isPresent(), latest)
            .filter(one -> one)
            .count();
    return named > 1
        ? Optional.of(
            "--to-revision, --to-time, --at and --latest cannot be used together: choose one")
        : Optional.empty();
  }

  public RecoveryTarget target() {
    return revision
        .map(RecoveryTarget::of)
        .or(() -> time.map(RecoveryTarget::of))
        .orElse(PointInTime.target(at));
  }

  public boolean isTime() {
    return target().time().isPresent();
  }
}
