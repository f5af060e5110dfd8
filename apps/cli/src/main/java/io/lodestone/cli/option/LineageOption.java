package io.lodestone.cli.option;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.BackupRepository;
import java.io.IOException;
import java.time.Clock;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option {@code --lineage}: selects one cluster's history in a repository. */
public final class LineageOption {

  @Option(
      names = "--lineage",
      paramLabel = "ID",
      description =
          "the lineage to use, as shown by 'backup list', or cluster:NAME; default: the one that contains"
              + " the point, or the cluster's newest")
  private Optional<String> named = Optional.empty();

  public Optional<String> named() {
    return named;
  }

  /** Decides which lineage and point are meant. */
  public LineageResolver in(Repository repository) {
    return new LineageResolver(repository, Clock.systemUTC()).naming(named);
  }

  /** Returns the same source, with the lineage if one is named. */
  public BackupRepository in(BackupRepository source) {
    return named.map(source::withLineage).orElse(source);
  }

  /** The lineage that was named, or else the one to which backups go now. */
  public Lineage choose(Repository repository) throws IOException {
    return in(repository).current();
  }
}
