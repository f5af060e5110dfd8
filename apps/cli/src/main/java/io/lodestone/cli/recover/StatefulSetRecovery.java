package io.lodestone.cli.recover;

import io.lodestone.api.Outcome;
import io.lodestone.api.Quantities;
import io.lodestone.cli.option.StatefulSetOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Presenter;
import io.lodestone.cli.run.Runner;
import io.lodestone.operator.client.StatefulSetClient;
import io.lodestone.operator.client.StatefulSetRestore;
import io.lodestone.operator.client.SubmittedRestore;
import io.lodestone.operator.client.VolumeRecovery;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePoint;
import io.lodestone.restore.recover.RecoveryOutcome.Backup;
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
  Ending printManifests(StatefulSetClient client) throws IOException {
    output.printManifests(StatefulSetRestore.of(client, source).manifests(volumes));
    return Ending.COMPLETE;
  }

  /** The submitted resource only asks for a plan, and is removed unless the runner confirms it. */
  Ending run(StatefulSetClient client, Runner runner) throws IOException, InterruptedException {
    StatefulSetRestore restore = StatefulSetRestore.of(client, source);
    SubmittedRestore submitted =
        restore.submit(volumes, machines.quorumTimeout().orElse(SubmittedRestore.DEFAULT_PATIENCE));
    VolumeRecovery recovery =
        new VolumeRecovery(client, restore, submitted, machines.startsAgent());
    return runner.run(
        recovery,
        new Presenter<>() {
          @Override
          public void showPlan(VolumeRecovery.Overview plan) {
            if (!plan.targets().isEmpty()) {
              show(recovery, plan);
            }
          }

          @Override
          public void printOutcome(
              VolumeRecovery.Overview plan, Outcome<VolumeRecovery.Result> outcome)
              throws IOException {
            Backup backup = outcome.result().backup();
            if (!restore.hasBackup() && backup != Backup.NO_AGENT) {
              adviseOnNewBackup(client);
            }
            output.print(
                report(outcome.result().restore().getStatus(), backup, client.podNames())
                    .shortfalls(outcome.shortfalls()));
          }
        });
  }

  private void show(VolumeRecovery recovery, VolumeRecovery.Overview plan) {
    StatefulSetClient client = recovery.client();
    RestorePoint point = plan.point();
    target.say("The plan:");
    target.say("  cluster     " + client.name() + " at " + client.server());
    target.say(
        "  point       revision "
            + point.revision()
            + " of "
            + recovery.restore().repositoryAddress()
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
            + Quantities.count(plan.members(), "member")
            + ", which all stop meanwhile; the old data stay on their volumes");
    if (volumes.resetRootPassword()) {
      target.say("  login       root gets the password of this release");
    }
    if (recovery.createsBackup(plan.isCopy(), volumes.consent())) {
      target.say("  back up     to the same repository afterwards");
    }
    plan.warnings().forEach(warning -> target.say("warning: " + warning));
  }

  private void adviseOnNewBackup(StatefulSetClient client) {
    target.say(
        "the new EtcdBackup keeps everything, and sends no alerts. To set these and automatic repair again:");
    target.say(
        "  lodestone init --statefulset "
            + client.name()
            + " --keep RULES --slack URL --auto-repair");
  }

  private static Report report(EtcdRestoreStatus status, Backup backup, List<String> pods) {
    RestorePoint point = status.point.orElseThrow();
    EtcdRestoreStatus.ExpectedHash hash = status.hashKv.orElseThrow();
    Report report =
        new Report().detail("lineage", point.lineage()).fact("restoredRevision", point.revision());
    point.time().ifPresent(time -> report.fact("stateOf", Instant.parse(time)));
    report
        .fact("leftOutRevisions", point.leftOutRevisions())
        .fact("revision", hash.revision())
        .fact("backup", RecoveryReports.label(backup));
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
