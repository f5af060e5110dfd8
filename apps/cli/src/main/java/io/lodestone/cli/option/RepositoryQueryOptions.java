package io.lodestone.cli.option;

import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.repository.BackupContents;
import io.lodestone.repository.BackupState;
import io.lodestone.repository.LineageResolver;
import io.lodestone.repository.RecoveryTarget;
import io.lodestone.repository.Repository;
import io.lodestone.repository.RepositorySource;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.remedy.RepositoryRemedy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that are common to all commands that read a repository without restoring it. */
public final class RepositoryQueryOptions {
  @Mixin private final RepositoryOrSnapshotOption repository = new RepositoryOrSnapshotOption();
  @Mixin private final LineageOption lineage = new LineageOption();
  @Mixin private final SecondRepositoryOption second = new SecondRepositoryOption();

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = "--spool-dir",
      paramLabel = "DIR",
      description =
          "scratch directory for rows that do not fit in memory; default: the system's temporary directory")
  private Optional<Path> spoolDirectory = Optional.empty();

  /** One lineage of an open repository, and the point in it that was asked for. */
  public record Chosen(Repository repository, RepositorySource point, BackupContents contents) {

    public BackupState state() throws IOException {
      return point.until().isPresent() ? contents.at(point.until().getAsLong()) : contents.newest();
    }

    /** The state at another point of the same lineage. */
    public BackupState stateAt(RecoveryTarget other) throws IOException {
      LineageResolver same =
          repository.resolver(Clock.systemUTC()).naming(Optional.of(point.lineage().toString()));
      return new Chosen(repository, same.toRead(other), contents).state();
    }
  }

  /** Answers one question, and returns the exit code: 1 if something is not there. */
  public interface Query {
    int answer(Chosen backup) throws IOException;
  }

  private interface Choice {
    RepositorySource of(LineageResolver resolver) throws IOException;
  }

  /** Answers a question about the lineage that has {@code target}. */
  public int ask(RecoveryTarget target, Query question) throws IOException {
    return ask(resolver -> resolver.toRead(target), question, /* namesOthers= */ false);
  }

  /** Answers from the whole lineage, and names the others, which may hold earlier changes. */
  public int askAboutHistory(Query question) throws IOException {
    return ask(
        resolver -> resolver.toRead(RecoveryTarget.NEWEST), question, /* namesOthers= */ true);
  }

  /** Answers for a command that writes what it reads into a cluster. */
  public int askToRestore(RecoveryTarget target, Query question) throws IOException {
    return ask(resolver -> resolver.toRestore(target), question, /* namesOthers= */ false);
  }

  /** Answers a question about another snapshot than that of {@code --repository}. */
  public int askSnapshot(String address, Query question) throws IOException {
    try (Repository opened = repository.openSnapshot(address)) {
      RepositorySource point = opened.resolver(Clock.systemUTC()).toRead(RecoveryTarget.NEWEST);
      return question.answer(new Chosen(opened, point, opened.contents(point.lineage(), spool())));
    }
  }

  private Path spool() {
    return spoolDirectory.orElse(Path.of(System.getProperty("java.io.tmpdir")));
  }

  private int ask(Choice choice, Query question, boolean namesOthers) throws IOException {
    try (Repository opened = repository.open()) {
      second.addTo(opened);
      Repository cached =
          ObjectStores.isRemote(opened.location()) ? opened.forReport() : opened.withReadCache();
      LineageResolver resolver = lineage.in(cached);
      RepositorySource point = choice.of(resolver);

      int code =
          question.answer(new Chosen(cached, point, cached.contents(point.lineage(), spool())));
      if (namesOthers || code == ExitCodes.FAILED) {
        resolver
            .describeOthers(point.lineage())
            .map(others -> Hints.of(others, List.of(RepositoryRemedy.NAME_LINEAGE)))
            .ifPresent(others -> command.commandLine().getErr().println("hint:  " + others));
      }
      return code;
    }
  }
}
