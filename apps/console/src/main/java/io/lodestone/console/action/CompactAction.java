package io.lodestone.console.action;

import io.lodestone.api.etcdserverpb.CompactionRequest;
import io.lodestone.api.etcdserverpb.CompactionResponse;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.client.CompactionProbe;
import io.lodestone.console.monitor.BackupHealth;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.monitor.MigrationOverview;
import io.lodestone.console.text.Formats;
import io.lodestone.console.text.ShellCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Drops the cluster's history before a revision. */
record CompactAction(Cluster cluster, long revision) implements Action {
  @Override
  public String title() {
    return "Compact at revision " + Formats.number(revision);
  }

  @Override
  public String subject() {
    return "revision " + revision;
  }

  @Override
  public List<Condition> conditions() {
    List<Condition> conditions = new ArrayList<>(List.of(Condition.hasLeader(cluster)));
    conditions.add(
        new Condition(
            revision > 0 && revision <= cluster.connection().revision(),
            "The cluster has reached this revision",
            "choose an earlier revision"));
    cluster.backupHealth().map(this::isBackedUp).ifPresent(conditions::add);
    cluster
        .health()
        .migration()
        .flatMap(MigrationOverview::replay)
        .ifPresent(
            replay ->
                conditions.add(
                    new Condition(
                        replay.sourceRevision() - replay.lagRevisions() >= revision,
                        "The migration has copied this revision",
                        "wait for it to catch up")));
    return conditions;
  }

  /** A backup whose end is unknown may lack any revision. */
  private Condition isBackedUp(BackupHealth backup) {
    String hint =
        backup
            .tail()
            .map(
                tail ->
                    "the backup ends at revision "
                        + Formats.number(tail.revision())
                        + ": compact at that revision, or wait for the agent to catch up")
            .or(() -> backup.failure().map(failure -> "it cannot be read: " + failure.message()))
            .orElse("none was found yet: start the agent, which also works during an alarm");
    return new Condition(
        backup.tail().filter(tail -> tail.revision() >= revision).isPresent(),
        "The backup includes this revision",
        hint);
  }

  @Override
  public ActionPlan plan() throws InterruptedException {
    long compacted = Math.max(1, new CompactionProbe(cluster.connection()).compactRevision());
    return ActionPlan.of(
            "Permanently discards the history of "
                + Formats.count(Math.max(0, revision - compacted), "revision")
                + ". The history currently starts at revision "
                + Formats.number(compacted)
                + ".",
            "Reads and watches at earlier revisions will fail, and those clients must list their keys again.",
            "Writes are slower while the old versions are deleted. The database files shrink only after defragmentation.")
        .withCommand(
            CommandLines.withCluster(
                new ShellCommand("etcdctl compact").words(Long.toString(revision)), cluster));
  }

  /** Does not wait until the rows are deleted, which may take longer than a call may. */
  @Override
  public String run(JobRunner runner) throws IOException, InterruptedException {
    CompactionResponse unused =
        runner.runAtomic(
            cluster,
            connection ->
                connection.write(
                    KVGrpc.getCompactMethod(),
                    CompactionRequest.newBuilder().setRevision(revision).build()));
    return "The history now starts at revision "
        + Formats.number(revision)
        + ". The members delete the old versions in the background.";
  }
}
