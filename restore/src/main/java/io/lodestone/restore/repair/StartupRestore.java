package io.lodestone.restore.repair;

import com.google.common.primitives.Longs;
import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.etcdfile.member.DataCondition;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.etcdfile.replay.V2Data;
import io.lodestone.etcdfile.salvage.NonKeyState;
import io.lodestone.etcdfile.salvage.SalvageReport;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.verdict.BackupRollback;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.member.PointData;
import io.lodestone.restore.plan.HashProof;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.recover.RecoveryHistory;
import io.lodestone.restore.recover.RecoveryPlanner;
import io.lodestone.restore.recover.RepositoryRecoverySource;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.repair.RepairBackup.Newest;
import io.lodestone.restore.repair.StartingMember.Salvaged;
import io.lodestone.restore.root.Workspace;
import io.lodestone.restore.state.Journal;
import io.lodestone.restore.swap.DataReplacement;
import io.lodestone.restore.users.RecordedUsers;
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
record StartupRestore(RepairFindings found, RepairListener listener) {
  /**
   * A person chooses between a salvage with holes, and a backup that is further behind it than
   * this.
   */
  private static final Duration LONGEST_LAG = Duration.ofMinutes(5);

  /**
   * @param highestRevision the highest one that the lost data are known to have had
   * @param files what the damaged files showed, if any could be read
   */
  private record Choice(
      PointData data,
      List<MemberList.Entry> members,
      long highestRevision,
      Optional<SalvageReport> files) {
    /** Only a member's own log shows that nothing followed a revision. */
    boolean hasEveryV3Write() {
      return data.point().lineage().isEmpty()
          && highestRevision == data.point().revision()
          && files.filter(SalvageReport::hasEveryV3Write).isPresent();
    }
  }

  void run() throws IOException, InterruptedException {
    if (found.data().corruptAlarm()) {
      throw RepairFindings.doubt("the member has a CORRUPT alarm, or a migration has fenced it");
    }
    requireNotReplaced();
    Optional<Newest> stored = found.backup().newest();
    List<RepairBackup.Unstored> unstored =
        stored.isPresent()
            ? found.backup().storeOutageJournals(stored.get().lineage(), found.site())
            : List.of();
    Optional<Newest> backup = found.backup().newest().filter(this::isOfLostData);
    if (found.data().state() == DataCondition.State.MISSING) {
      restore(requireNewest(fromBackup(backup, found.revision(), Optional.empty()), unstored));
      return;
    }
    try (Workspace scratch = found.site().createScratch()) {
      restore(requireNewest(choose(backup, scratch.path().resolve("salvaged.db")), unstored));
    }
  }

  private static Choice requireNewest(Choice choice, List<RepairBackup.Unstored> journals) {
    for (RepairBackup.Unstored journal : journals) {
      long ahead = journal.revision() - choice.data().point().revision();
      if (ahead > 0 || (ahead == 0 && choice.data().point().lineage().isPresent())) {
        throw new LodestoneException(
                journal.failure(),
                "start the agent, which stores them, or let the repair write to the repository; to do without them, recover by hand")
            .remediedBy(RecoveryRemedy.RECOVER_BY_HAND);
      }
    }
    return choice;
  }

  /** Fails if the cluster lives on elsewhere, so that a restore would make a second one. */
  private void requireNotReplaced() throws IOException, InterruptedException {
    Optional<Newest> newest = found.backup().newest();
    if (newest.isEmpty()) {
      return;
    }
    RepositoryRecoverySource source = found.backup().source();
    Lineage lineage = newest.get().lineage();
    Successions successions = new Successions(source.repository());
    boolean replaced =
        successions.hasStartAbove(
            lineage,
            found.clusterId().known() ? found.clusterId().value() : lineage.clusterId(),
            0);
    for (long attempted : found.site().journal().attemptedClusterIds()) {
      replaced = replaced && successions.hasStartAbove(lineage, attempted, 0);
    }
    if (replaced) {
      throw RepairFindings.doubt(
          "the repository records a later recovery or migration of the cluster");
    }
    if (BackupVerdict.read(source.repository(), lineage).has(BackupVerdict.Kind.SOURCE_FENCED)) {
      throw RepairFindings.doubt("a migration has fenced the cluster");
    }
    if (!source.recount(newest.get().point()).equals(newest.get().point())) {
      throw RepairFindings.doubt(
          "the backup is still growing, so the cluster may be running elsewhere");
    }
    // A lone member keeps its first peer URL when its settings change.
    if (found.clusterId().value() != lineage.clusterId()
        && RepairFindings.possibleVoters(newest.get().members()).stream().noneMatch(found::isOwn)) {
      throw RepairFindings.doubt("lineage " + lineage + " is the backup of another member");
    }
  }

  private boolean isOfLostData(Newest backup) {
    return !found.clusterId().contradicts(new ClusterId(backup.lineage().clusterId()))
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
      return fromBackup(backup, found.revision(), Optional.empty());
    }
    SalvageReport report = salvaged.get().report();
    long highest = Math.max(found.revision(), report.revision());
    if (backup.isPresent() && !isPreferred(report, backup.get().point())) {
      return fromBackup(backup, highest, Optional.of(report));
    }
    Instant writtenAt = salvaged.get().writtenAt();
    // Without a backup, the beginning of a log must not pass for the whole cluster.
    boolean recent =
        backup.isPresent()
            || report.endKnown()
            || (found.data().revision() > 0 && report.revision() == highest);
    if (recent && isWhole(report)) {
      RecoveryPlan.Point point =
          new RecoveryPlan.Point(
              "the salvaged files", Optional.empty(), report.revision(), writtenAt, 0, writtenAt);
      return new Choice(
          PointData.inFile(file, point), salvaged.get().members(), highest, Optional.of(report));
    }
    if (backup
        .filter(one -> one.point().knownUntil().plus(LONGEST_LAG).isAfter(writtenAt))
        .isEmpty()) {
      throw new LodestoneException(
              "only parts of the files can be salvaged, and there is no recent backup",
              "choose between those parts and an older backup")
          .remediedBy(RecoveryRemedy.SALVAGE, RecoveryRemedy.RECOVER_BY_HAND);
    }
    return fromBackup(backup, highest, Optional.of(report));
  }

  /** Without its users, a cluster would start with authentication off. */
  private static boolean isWhole(SalvageReport report) {
    return report.missing().isEmpty()
        && report.doubts() == 0
        && report.nonKeyState().origin() != NonKeyState.Origin.LOST;
  }

  /** Users, roles and leases raise no revision, so they decide between copies of the same one. */
  private static boolean isPreferred(SalvageReport salvage, RecoveryPlan.Point backup) {
    if (salvage.revision() != backup.revision()) {
      return salvage.revision() > backup.revision();
    }
    return isWhole(salvage)
        && backup.lostRevisions() == 0
        && salvage.nonKeyState().origin() != NonKeyState.Origin.BACKUP;
  }

  private Choice fromBackup(
      Optional<Newest> backup, long highestRevision, Optional<SalvageReport> files)
      throws IOException {
    Newest newest =
        backup.orElseThrow(
            () -> RepairFindings.doubt("the member's last data were never backed up"));
    if (newest.point().lostRevisions() > 0) {
      throw RepairFindings.doubt("the end of the backup is damaged");
    }
    if (files.filter(report -> report.nonKeyState().usersNewerThanBackup()).isPresent()) {
      throw new LodestoneException(
              "only parts of the files can be salvaged, and they have changes of users, roles or authentication that the backup lacks",
              "choose between those parts and the backup; after restoring the backup, repeat those changes")
          .remediedBy(RecoveryRemedy.SALVAGE, RecoveryRemedy.RECOVER_BY_HAND);
    }
    return new Choice(
        found.backup().source().data(newest.point()), newest.members(), highestRevision, files);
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

  /** A release that was installed again has a new password, and its probes would fail for good. */
  private void requireSameRootPassword(Choice choice) throws IOException, InterruptedException {
    Optional<String> password =
        found.starting().scripts().flatMap(any -> found.starting().rootPassword());
    if (password.isPresent()
        && choice.data().restore().recordedUsers().rejects(RecordedUsers.ROOT, password.get())) {
      throw new LodestoneException(
          "the pod's root password is not the one in the data to restore",
          "put the old password into the release's Secret, or create an EtcdRestore with volumes.resetRootPassword: true");
    }
  }

  /** A salvage may replace such a backup if it has at least as much, and needs no users from it. */
  private void requireNoRollback(Choice choice) throws IOException, InterruptedException {
    Optional<BackupRollback> rollback = found.backup().rollback();
    if (rollback.isEmpty()) {
      return;
    }
    boolean independent =
        choice.data().point().lineage().isEmpty()
            && choice.data().point().revision() >= rollback.get().missing().revision()
            && choice.files().orElseThrow().nonKeyState().origin() != NonKeyState.Origin.BACKUP;
    if (!independent) {
      throw rollback.get().refusal();
    }
    listener.warning(rollback.get().text() + "; using the salvaged files");
  }

  private void restore(Choice choice) throws IOException, InterruptedException {
    requireNoRollback(choice);
    requireSameRootPassword(choice);
    RepairSite site = found.site();
    RecoveryPlan plan = plan(choice);
    String name = plan.members().get(0).name();
    DataReplacement swap =
        site.begin(found.data(), plan.cluster().clusterId(), describe(choice, plan));
    listener.step(RecoveryListener.Step.RESTORE, found.machine().hostName());
    swap.stage(
        found.installation().user(),
        staged -> {
          found.member().write(staged, plan, name, choice.data());
          Optional<String> shortage = staged.shortage(found.starting().quota(), name);
          if (shortage.isPresent()) {
            site.addToReport(plan.cluster().clusterId(), shortage.get());
          }
        });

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

  private String describe(Choice choice, RecoveryPlan plan)
      throws IOException, InterruptedException {
    RecoveryPlan.Point point = plan.point();
    String source =
        point.lineage().isPresent()
            ? "the backup (" + Quantities.time(point.knownUntil()) + ")"
            : point.source();

    return "It has revision "
        + point.revision()
        + " of "
        + source
        + ", and continues at "
        + plan.newRevision()
        + ". "
        + describeLoss(choice);
  }

  private String describeLoss(Choice choice) throws IOException, InterruptedException {
    V2Data v2 = v2Data(choice);
    String ofV2 = v2 == V2Data.PRESENT ? ". The cluster had v2 keys, which were not restored" : "";
    if (choice.hasEveryV3Write()) {
      return switch (v2) {
        case NONE -> "No write was lost";
        case PRESENT -> "No v3 write was lost" + ofV2;
        case UNKNOWN -> "No v3 write was lost. If the cluster had v2 keys, they were not restored";
      };
    }
    long lost = choice.highestRevision() - choice.data().point().revision();
    return (lost > 0
            ? "At least " + Quantities.count(lost, "later revision was", "later revisions were")
            : "Any later writes were")
        + " lost, and recent changes of users, roles and leases may be missing"
        + ofV2;
  }

  private V2Data v2Data(Choice choice) throws IOException, InterruptedException {
    V2Data inFiles = choice.files().map(report -> report.nonKeyState().v2()).orElse(V2Data.UNKNOWN);
    Optional<Newest> backup = found.backup().newest().filter(this::isOfLostData);
    return inFiles == V2Data.UNKNOWN
            && backup.isPresent()
            && found.backup().source().omitsV2Keys(backup.get().point())
        ? V2Data.PRESENT
        : inFiles;
  }
}
