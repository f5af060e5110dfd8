package io.lodestone.migrate.rollback;

import io.lodestone.api.LeaseId;
import io.lodestone.client.RetryingCalls;
import io.lodestone.compare.ClusterComparison;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.MergeReport;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.follow.RaftIndexes;
import io.lodestone.migrate.follow.UserTransfer;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.StreamItem.AuthState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The {@link DataPath} between real clusters. */
public record EtcdDataPath(MigrationContext migration) implements DataPath {
  @Override
  public Recording record(long common) throws IOException, InterruptedException {
    return ReverseReplication.open(migration, common);
  }

  @Override
  public boolean isEqualAt(long revision) throws IOException, InterruptedException {
    return migration
        .comparison()
        .keysIfComparableAt(revision)
        .filter(ComparisonResult::equal)
        .isPresent();
  }

  @Override
  public Optional<ComparisonResult> compareInBackground(long revision)
      throws IOException, InterruptedException {
    Path folder = migration.directory().fresh("late-work");
    return new ClusterComparison(migration.source(), migration.destination(), folder)
        .keysWithoutHalting(revision, revision);
  }

  @Override
  public List<String> changedUsers() throws IOException {
    MigrationOptions options = migration.options();
    if (migration.source().isKine() || !UserTransfer.areUsersMoved(migration)) {
      return List.of();
    }
    // The auth fence changes the source's roles.
    List<String> changed = new ArrayList<>(migration.comparison().users());
    changed.removeIf(
        one -> options.settings().fence() == FenceKind.AUTH && one.startsWith("role "));
    if (Stream.of(migration.source(), migration.destination())
            .flatMap(side -> side.authState().stream())
            .map(AuthState::enabled)
            .distinct()
            .count()
        > 1) {
      changed.add("only one side has authentication on");
    }
    return changed;
  }

  @Override
  public String describeWrites(long after, long head) throws IOException, InterruptedException {
    RevisionSource history =
        MigrationContext.changesOf(migration.destination(), migration.following("spool-back"));
    return WritesAfterRevision.of(history, after, head, row -> true);
  }

  @Override
  public MergeReport merge(long cutoverRevision, Set<LeaseId> lostLeases)
      throws IOException, InterruptedException {
    Path overwritten = new MergeFiles(migration.options().directory()).overwrittenValues();
    return new RollbackMerge(
            migration.source(),
            migration.destination(),
            calls(),
            cutoverRevision,
            overwritten,
            lostLeases)
        .run();
  }

  @Override
  public void raiseSourceRevision(long revision) throws InterruptedException {
    new RevisionBumper(migration.source(), calls()).above(revision);
  }

  @Override
  public void raiseSourceIndex() throws InterruptedException {
    RaftIndexes.catchUp(migration.source(), migration.destination());
  }

  private static RetryingCalls calls() {
    return new RetryingCalls(Rollback.TIMEOUT);
  }
}
