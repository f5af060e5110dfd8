package io.lodestone.cli.recover;

import io.lodestone.api.Harm;
import io.lodestone.api.Quantities;
import io.lodestone.api.Shortfall;
import io.lodestone.cli.option.StatefulSetOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.operator.client.StatefulSetClient;
import io.lodestone.operator.client.StatefulSetRestore;
import io.lodestone.operator.client.SubmittedRestore;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePoint;
import io.lodestone.operator.crd.RestoreResource;
import io.lodestone.restore.recover.RecoveryOutcome.Backup;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code recover --statefulset}. */
record StatefulSetRecovery(
    StatefulSetOption target,
    StatefulSetRestore.Source source,
    StatefulSetRestore.Volumes volumes,
    MachineOptions machines,
    OutputOption output,
    PrintWriter err) {
  Ending printManifests(StatefulSetClient client) throws IOException {
    output.printManifests(StatefulSetRestore.of(client, source).manifests(volumes));
    return Ending.COMPLETE;
  }

  Ending run(StatefulSetClient client, boolean confirmed) throws IOException, InterruptedException {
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
    Backup backup = resumeBackup(client, restore, done);
    Ending outcome = Ending.with(shortfalls(client, done.getStatus(), backup));
    output.print(
        report(done.getStatus(), backup, client.podNames()).shortfalls(outcome.shortfalls()));
    return outcome;
  }

  private boolean isCopy(RestoreResource restore) {
    return SubmittedRestore.isCopy(restore) && !volumes.consent().covers(Harm.Kind.BACKUP_TAKEOVER);
  }

  private List<Shortfall> shortfalls(
      StatefulSetClient client, EtcdRestoreStatus status, Backup backup) {
    List<Shortfall> shortfalls = new ArrayList<>();
    if (!status.hashKvEqual.orElse(false)) {
      shortfalls.add(
          new Shortfall(
              "the members run, but their HashKV could not be verified",
              "compare the members, as root if they need a login",
              RecoveryRemedy.COMPARE_MEMBERS));
    }
    if (backup == Backup.NOT_WRITING) {
      shortfalls.add(
          new Shortfall(
              "the cluster is back, but it is NOT BACKED UP yet",
              "see lodestone status --statefulset " + client.name()));
    }
    if (backup == Backup.NO_AGENT && machines.startsAgent()) {
      shortfalls.add(
          new Shortfall(
              "the original cluster is still being backed up, so this one is a copy: it is NOT BACKED UP, and the original's backup stays as it is",
              "if this cluster is to replace the original, stop that one, and run lodestone init --statefulset "
                  + client.name()
                  + " with the same repository and keyset",
              RecoveryRemedy.DECLARE_COPY));
    }
    return shortfalls;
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
    if (!restore.hasBackup() && machines.startsAgent() && !isCopy(plan)) {
      target.say("  back up     to the same repository afterwards");
    }
    SubmittedRestore.warnings(plan).forEach(warning -> target.say("warning: " + warning));
  }

  private Backup resumeBackup(
      StatefulSetClient client, StatefulSetRestore restore, RestoreResource done)
      throws InterruptedException {
    if (!restore.hasBackup() && (!machines.startsAgent() || isCopy(done))) {
      return Backup.NO_AGENT;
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
    return resumed ? Backup.RESUMED : Backup.NOT_WRITING;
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
