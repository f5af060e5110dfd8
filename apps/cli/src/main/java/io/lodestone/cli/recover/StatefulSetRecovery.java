package io.lodestone.cli.recover;

import io.lodestone.api.Quantities;
import io.lodestone.cli.option.StatefulSetOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.operator.client.StatefulSetClient;
import io.lodestone.operator.client.StatefulSetRestore;
import io.lodestone.operator.client.SubmittedRestore;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePoint;
import io.lodestone.operator.crd.RestoreResource;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** Implements {@code recover --statefulset}. */
record StatefulSetRecovery(
    StatefulSetOption target,
    StatefulSetRestore.Source source,
    StatefulSetRestore.Volumes volumes,
    MachineOptions machines,
    OutputOption output) {
  int printManifests(StatefulSetClient client) throws IOException {
    output.printManifests(StatefulSetRestore.of(client, source).manifests(volumes));
    return ExitCodes.DONE;
  }

  int run(StatefulSetClient client, boolean confirmed) throws IOException, InterruptedException {
    StatefulSetRestore restore = StatefulSetRestore.of(client, source);
    SubmittedRestore submitted =
        restore.submit(volumes, machines.quorumTimeout().orElse(SubmittedRestore.DEFAULT_PATIENCE));
    RestoreResource plan = submitted.awaitPlan();
    if (plan.getSpec().planOnly()) {
      show(client, restore, plan);
      if (!confirmed) {
        target.confirm();
      }
      submitted.confirm(plan);
    }
    RestoreResource done = submitted.awaitEnd();
    output.print(report(done.getStatus(), resumeBackup(client, restore, done), client.podNames()));
    return ExitCodes.DONE;
  }

  private void show(StatefulSetClient client, StatefulSetRestore restore, RestoreResource plan) {
    RestorePoint point = plan.getStatus().point.orElseThrow();
    target.say("The plan:");
    target.say("  cluster     " + client.name() + " at " + client.server());
    target.say(
        "  point       revision "
            + point.revision()
            + " of "
            + restore.repositoryAddress()
            + point.time().map(time -> ", the state at " + time).orElse(""));
    target.say(
        "  lost        whatever was written after it"
            + (point.leftOutRevisions() > 0
                ? ", including "
                    + Quantities.count(point.leftOutRevisions(), "revision")
                    + " in the backup"
                : ""));
    target.say(
        "  replace     the data of "
            + Quantities.count(plan.getSpec().volumes().orElseThrow().members(), "member")
            + ", which all stop meanwhile; the old data stay on their volumes");
    if (volumes.resetRootPassword()) {
      target.say("  login       root gets the password of this release");
    }
    if (!restore.hasBackup() && machines.startsAgent()) {
      target.say(
          "  back up     to the same repository afterwards; for a copy of a running cluster, pass --no-agent");
    }
    SubmittedRestore.warnings(plan).forEach(warning -> target.say("warning: " + warning));
  }

  private RecoveryDisplay.BackupState resumeBackup(
      StatefulSetClient client, StatefulSetRestore restore, RestoreResource done)
      throws InterruptedException {
    if (!restore.hasBackup() && !machines.startsAgent()) {
      return RecoveryDisplay.BackupState.NO_AGENT;
    }
    boolean resumed = restore.resumeBackup(done);
    if (!restore.hasBackup()) {
      target.say(
          "the new EtcdBackup keeps everything, and sends no alerts. To set these and automatic repair again:");
      target.say(
          "  lodestone init --statefulset "
              + client.name()
              + " --keep RULES --slack URL --auto-repair");
    }
    if (!resumed) {
      target.say(
          "warning: the restored cluster is not backed up yet; see lodestone status --statefulset "
              + client.name());
    }
    return resumed ? RecoveryDisplay.BackupState.RESUMED : RecoveryDisplay.BackupState.NOT_WRITING;
  }

  private static Report report(
      EtcdRestoreStatus status, RecoveryDisplay.BackupState backup, List<String> pods) {
    RestorePoint point = status.point.orElseThrow();
    EtcdRestoreStatus.ExpectedHash hash = status.hashKv.orElseThrow();
    Report report =
        new Report().detail("lineage", point.lineage()).fact("restoredRevision", point.revision());
    point.time().ifPresent(time -> report.fact("stateOf", Instant.parse(time)));
    report
        .fact("leftOutRevisions", point.leftOutRevisions())
        .fact("revision", hash.revision())
        .fact("backup", backup.label());
    boolean proved = status.hashKvEqual.orElse(false);
    // With two candidates, the status does not say which one the members' release computes.
    String value = proved && hash.hashes().size() == 1 ? String.valueOf(hash.hashes().get(0)) : "";
    for (String pod : pods) {
      report.row(
          "members",
          "host",
          pod,
          "member",
          pod,
          "proved",
          proved,
          "hashKv",
          value,
          "atRevision",
          proved ? String.valueOf(hash.revision()) : "",
          "aside",
          status.oldData.orElse(""));
    }
    return report;
  }
}
