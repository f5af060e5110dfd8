package io.lodestone.operator.client;

import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.backup.status.BackupStatus;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePoint;
import io.lodestone.operator.crd.RestoreResource;
import io.lodestone.restore.recover.RecoveryOutcome.Backup;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Lets the operator carry out a submitted restore of volumes, and has the result backed up. Used
 * once.
 *
 * @param startsBackup false for a copy, which needs no backup
 */
@NullMarked
public record VolumeRecovery(
    StatefulSetClient client,
    StatefulSetRestore restore,
    SubmittedRestore submitted,
    boolean startsBackup)
    implements Operation<VolumeRecovery.Overview, VolumeRecovery.Result> {

  /**
   * The operator's plan.
   *
   * @param isCopy whether the backup's own cluster still runs elsewhere
   * @param targets none if the restore has begun already, and is only followed
   */
  public record Overview(
      RestorePoint point,
      int members,
      boolean isCopy,
      List<String> warnings,
      List<Target> targets,
      List<Harm> harms)
      implements Plan {}

  /** The restore as it has ended, and what became of the backup. */
  public record Result(RestoreResource restore, Backup backup) {}

  @Override
  public Overview plan() throws InterruptedException {
    RestoreResource plan = submitted.awaitPlan();
    boolean waits = plan.getSpec().planOnly();
    return new Overview(
        plan.getStatus().point.orElseThrow(),
        plan.getSpec().volumes().orElseThrow().members(),
        SubmittedRestore.isCopy(plan),
        SubmittedRestore.warnings(plan),
        waits
            ? List.of(new Target.Named("StatefulSet", client.name() + " at " + client.server()))
            : List.of(),
        waits ? restore.otherCluster(plan).stream().toList() : List.of());
  }

  @Override
  public Result act(Overview plan, Consent consent) throws InterruptedException {
    if (!plan.targets().isEmpty()) {
      RestoreResource current = submitted.awaitPlan();
      consent.require(restore.otherCluster(current).stream().toList());
      submitted.confirm(current);
    }
    RestoreResource done = submitted.awaitEnd();
    if (!restore.hasBackup() && !createsBackup(SubmittedRestore.isCopy(done), consent)) {
      return new Result(done, Backup.NO_AGENT);
    }
    return new Result(done, restore.resumeBackup(done) ? Backup.RESUMED : Backup.NOT_WRITING);
  }

  /** Returns whether the restored cluster gets a new backup, to the same repository. */
  public boolean createsBackup(boolean isCopy, Consent consent) {
    return !restore.hasBackup()
        && startsBackup
        && (!isCopy || consent.covers(Harm.Kind.BACKUP_TAKEOVER));
  }

  @Override
  public List<Shortfall> prove(Overview plan, Result result) {
    List<Shortfall> shortfalls = new ArrayList<>();
    if (!result.restore().getStatus().hashKvEqual.orElse(false)) {
      shortfalls.add(
          new Shortfall(
              "the members run, but their HashKV could not be verified",
              "compare the members, as root if they need a login",
              RecoveryRemedy.COMPARE_MEMBERS));
    } else if (SubmittedRestore.isIncomplete(result.restore())) {
      BackupStatus.Remark remark = Conditions.remark(Conditions.message(result.restore()));
      shortfalls.add(new Shortfall(remark.text(), remark.hint()));
    }
    if (result.backup() == Backup.NOT_WRITING) {
      shortfalls.add(
          new Shortfall(
              "the cluster is back, but it is NOT BACKED UP yet",
              "see lodestone status --statefulset " + client.name()));
    }
    if (result.backup() == Backup.NO_AGENT && startsBackup) {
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
}
