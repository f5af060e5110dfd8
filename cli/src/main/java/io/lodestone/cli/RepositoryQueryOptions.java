package io.lodestone.cli;

import io.lodestone.repository.BackupContents;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that are common to all commands that read a repository without restoring it. */
final class RepositoryQueryOptions {
  @Mixin private final RepositoryOption repository = new RepositoryOption();
  @Mixin private final LineageOption lineage = new LineageOption();

  @Option(
      names = "--spool-dir",
      paramLabel = "DIR",
      description =
          "where rows wait that do not fit into memory; default: the system's temporary directory")
  private Optional<Path> spoolDirectory = Optional.empty();

  /** Answers one question. */
  interface Query {
    int answer(Repository repository, Lineage lineage, BackupContents contents) throws IOException;
  }

  int ask(Query question) throws IOException {
    try (Repository opened = repository.open()) {
      Lineage chosen = lineage.choose(opened);
      Path spool = spoolDirectory.orElse(Path.of(System.getProperty("java.io.tmpdir")));
      Repository cached = opened.withReadCache();
      return question.answer(cached, chosen, cached.contents(chosen, spool));
    }
  }
}
