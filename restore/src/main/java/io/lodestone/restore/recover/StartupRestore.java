package io.lodestone.restore.recover;

import com.google.common.primitives.Longs;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.etcdfile.member.DataCondition;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.etcdfile.salvage.SalvageReport;
import io.lodestone.repository.BackupVerdict;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.MemberList;
import io.lodestone.repository.Successions;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.recover.RepairBackup.Newest;
import io.lodestone.restore.recover.StartingMember.Salvaged;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Gives the only member of a cluster the newest state that the cluster really had: that of its
 * salvaged files, or of the backup. A salvage with holes is no such state. Used once.
 */
record StartupRestore(RepairFindings found, RecoveryListener listener) {
  /**
   * A person chooses between a salvage with holes, and a backup that is further behind it than
   * this.
   */
  private static final Duration LONGEST_LAG = Duration.ofMinutes(5);

  /**
   * @param highestRevision the highest one that the lost data are known to have had
   * @param lossless whether the source has every write
   */
  private record Choice(
      PointData data, List<MemberList.Entry> members, long highestRevision, boolean lossless) {}

  void run() throws IOException, InterruptedException {
    if (found.data().corruptAlarm()) {
      throw RepairFindings.doubt("the member has a CORRUPT alarm, or a migration has fenced it");
    }
    requireNotReplaced();
    Optional<Newest> backup = found.backup().newest().filter(this::isOfLostData);
    if (found.data().state() == DataCondition.State.MISSING) {
      restore(fromBackup(backup, found.revision(), false));
      return;
    }
    try (ScratchDirectory scratch = found.site().createScratch()) {
      restore(choose(backup, scratch.path().resolve("salvaged.db")));
    }
  }

  /** Fails if the cluster lives on elsewhere, so that a restore would make a second one. */
  private void requireNotReplaced() throws IOException, InterruptedException {
    Optional<Newest> newest = found.backup().newest();
    if (newest.isEmpty()) {
      return;
    }
    RepositoryRecoverySource source = found.backup().source();
    Lineage lineage = newest.get().lineage();
    Successions successions = source.repository().successions();
    boolean replaced =
        successions.hasStartAbove(
            lineage, found.clusterId() == 0 ? lineage.clusterId() : found.clusterId(), 0);
    for (long attempted : found.site().journal().attemptedClusterIds()) {
      replaced = replaced && successions.hasStartAbove(lineage, attempted, 0);
    }
    if (replaced) {
      throw RepairFindings.doubt(
          "the repository records a later recovery or migration of the cluster");
    }
    if (source.repository().verdict(lineage).has(BackupVerdict.Kind.SOURCE_FENCED)) {
      throw RepairFindings.doubt("a migration has fenced the cluster");
    }
    if (!source.recount(newest.get().point()).equals(newest.get().point())) {
      throw RepairFindings.doubt(
          "the backup is still growing, so the cluster may be running elsewhere");
    }
    // A lone member keeps its first peer URL when its settings change.
    if (found.clusterId() != lineage.clusterId()
        && RepairFindings.possibleVoters(newest.get().members()).stream().noneMatch(found::isOwn)) {
      throw RepairFindings.doubt("lineage " + lineage + " is the backup of another member");
    }
  }

  private boolean isOfLostData(Newest backup) {
    return (found.clusterId() == 0 || found.clusterId() == backup.lineage().clusterId())
        && found
            .site()
            .journal()
            .emptiedAt()
            .filter(backup.point().knownUntil()::isBefore)
            .isEmpty();
  }

  private Choice choose(Optional<Newest> backup, Path file)
      throws IOException, InterruptedException {
    listener.planning("salvaging the damaged files");
    Optional<Salvaged> salvaged =
        found
            .starting()
            .salvage(backup.map(Newest::point).map(found.backup().source()::data), file);
    if (salvaged.isEmpty()) {
      return fromBackup(backup, found.revision(), false);
    }
    SalvageReport report = salvaged.get().report();
    long highest = Math.max(found.revision(), report.revision());
    if (backup.isPresent() && backup.get().point().revision() >= report.revision()) {
      return fromBackup(backup, highest, report.isComplete());
    }
    Instant writtenAt = salvaged.get().writtenAt();
    // Without a backup, the beginning of a log must not pass for the whole cluster.
    boolean recent =
        backup.isPresent()
            || report.endKnown()
            || (found.data().revision() > 0 && report.revision() == highest);
    if (recent && report.missing().isEmpty() && report.doubts() == 0) {
      RecoveryPlan.Point point =
          new RecoveryPlan.Point(
              "the salvaged files", Optional.empty(), report.revision(), writtenAt, 0, writtenAt);
      return new Choice(
          PointData.inFile(file, point), salvaged.get().members(), highest, report.isComplete());
    }
    if (backup
        .filter(one -> one.point().knownUntil().plus(LONGEST_LAG).isAfter(writtenAt))
        .isEmpty()) {
      throw new LodestoneException(
              "only parts of the files can be salvaged, and there is no recent backup",
              "choose between those parts and an older backup")
          .remediedBy(RecoveryRemedy.SALVAGE, RecoveryRemedy.RECOVER_BY_HAND);
    }
    return fromBackup(backup, highest, false);
  }

  private Choice fromBackup(Optional<Newest> backup, long highestRevision, boolean lossless)
      throws IOException {
    Newest newest =
        backup.orElseThrow(
            () -> RepairFindings.doubt("the member's last data were never backed up"));
    if (newest.point().lostRevisions() > 0) {
      throw RepairFindings.doubt("the end of the backup is damaged");
    }
    return new Choice(
        found.backup().source().data(newest.point()), newest.members(), highestRevision, lossless);
  }

  private RecoveryPlan plan(Choice choice) throws IOException, InterruptedException {
    List<MemberList.Entry> voters = RepairFindings.possibleVoters(choice.members());
    if (voters.size() != 1) {
      throw RepairFindings.doubt("the data do not show that this is the only member");
    }
    Installation own = found.installation();
    List<String> urls = own.peerUrls().isEmpty() ? voters.get(0).peerUrls() : own.peerUrls();
    long highest =
        Longs.max(
            choice.highestRevision(),
            found.backup().newest().map(newest -> newest.offer().highestRevision()).orElse(0L),
            found.lastRecovery().map(last -> last.plan().newRevision()).orElse(0L));
    return new RecoveryPlan(
        found.site().now(),
        "automatic repair",
        choice.data().point(),
        RecoveryPlanner.revisionAbove(highest),
        List.of(new MemberSpec(own.name().orElseThrow(), urls.stream().sorted().toList())),
        Optional.empty(),
        Optional.of(true));
  }

  private void restore(Choice choice) throws IOException, InterruptedException {
    RepairSite site = found.site();
    RecoveryPlan plan = plan(choice);
    String name = plan.members().get(0).name();
    DataReplacement swap =
        site.begin(found.data(), plan.cluster().clusterId(), describe(choice, plan));
    listener.step(RecoveryListener.Step.RESTORE, found.machine().hostName());
    swap.stage(
        found.installation().user(),
        staged -> found.member().write(staged, plan, name, choice.data()));

    listener.step(RecoveryListener.Step.REPLACE, found.machine().hostName());
    // The restore can take minutes.
    requireNotReplaced();
    found.requireStopped();
    if (found.hasBackup()) {
      RecoveryHistory history = found.backup().source().history().orElseThrow();
      history.recordStart(plan, site.now());
      history.recordSuccession(plan, choice.highestRevision(), site.now());
    }
    swap.install();
    if (found.state().isPresent()) {
      // An undo takes back the last recovery, which is this one now.
      found.state().get().deleteRejoinJournal();
      found
          .state()
          .get()
          .write(
              new Journal(
                  Journal.VERSION,
                  plan,
                  found.installation(),
                  name,
                  site.journal().attempt().orElseThrow().aside(),
                  false,
                  Optional.empty(),
                  Optional.empty(),
                  Journal.Stage.DONE,
                  Optional.of(new HashProof(Optional.empty(), "it was restored before its start")),
                  site.now()));
    }
  }

  private static String describe(Choice choice, RecoveryPlan plan) {
    RecoveryPlan.Point point = plan.point();
    String source =
        point.lineage().isPresent()
            ? "the backup (" + Quantities.time(point.knownUntil()) + ")"
            : point.source();
    long lost = choice.highestRevision() - point.revision();
    String loss =
        lost > 0
            ? "At least "
                + Quantities.count(lost, "later revision was", "later revisions were")
                + " lost"
            : choice.lossless() ? "No write was lost" : "Any later writes were lost";
    return "It has revision "
        + point.revision()
        + " of "
        + source
        + ", and continues at "
        + plan.newRevision()
        + ". "
        + loss;
  }
}
