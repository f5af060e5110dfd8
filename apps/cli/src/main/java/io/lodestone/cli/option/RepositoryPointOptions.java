package io.lodestone.cli.option;

import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.Restore;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The options that select a repository, a cluster's history in it, and a revision or time in that
 * history.
 */
public final class RepositoryPointOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Mixin private final RepositoryOrSnapshotOption repository = new RepositoryOrSnapshotOption();
  @Mixin private final RestorePointOptions point = new RestorePointOptions();
  @Mixin private final LineageOption lineage = new LineageOption();

  public Repository openRepository() throws IOException {
    requireOnePoint();
    return repository.open();
  }

  /** Returns a restore of the chosen history and point. */
  public Restore toRestore() throws IOException {
    requireOnePoint();
    return Restore.from(lineage.in(repository.toSource())).at(point.target());
  }

  private void requireOnePoint() {
    Optional<String> misuse = point.misuse();
    if (misuse.isPresent()) {
      throw new ParameterException(command.commandLine(), misuse.get());
    }
  }

  /** The history and the point to check; by default, of the lineage to which backups go now. */
  public RepositorySource toCheck(Repository opened) throws IOException {
    return point.target().equals(RecoveryTarget.NEWEST)
        ? new RepositorySource(opened, lineage.choose(opened))
        : lineage.in(opened).toRead(point.target());
  }
}
