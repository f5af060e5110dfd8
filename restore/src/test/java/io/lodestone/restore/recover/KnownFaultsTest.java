package io.lodestone.restore.recover;

import io.lodestone.testkit.simulation.EditedCode;
import io.lodestone.testkit.simulation.Seeds;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Shows that the simulation of recoveries can fail. Each case puts a fault back into a copy of the
 * real code, which the seeds of every check must then find.
 */
@Tag("slow")
@Tag("ci")
final class KnownFaultsTest {
  private static final Path RESTORE = Path.of("src/main/java/io/lodestone/restore");
  private static final Path REPOSITORY =
      Path.of("../core/repository/src/main/java/io/lodestone/repository");

  @TempDir Path folder;

  /** A native library belongs to the class loader that loads it, which must not be a copy's. */
  @BeforeAll
  static void loadCompressionLibrary() {
    Seeds.run(0, 1, new RecoveryScenario());
  }

  private EditedCode code() {
    return new EditedCode(folder, "io.lodestone.restore", "io.lodestone.repository");
  }

  /** An earlier release neither recorded a move, nor compared the last changes of the two sides. */
  @Test
  void findsRetiredClusterTakenForNewest() throws Exception {
    assertFinds(
        "the newest state is revision",
        code()
            .replace(
                REPOSITORY.resolve("lineage/Successions.java"),
                "if (from.isEmpty()) {",
                "if (from.isEmpty() || from.isPresent()) {")
            .replace(
                REPOSITORY.resolve("lineage/Successions.java"),
                "if (!unrecorded.isEmpty()",
                "if (unrecorded.size() < 0")
            .replace(
                REPOSITORY.resolve("lineage/InferredOrder.java"),
                "&& hasEnded(other)",
                "&& false"));
  }

  @Test
  void findsUndoThatLetsRevisionFall() throws Exception {
    assertFinds(
        "the revision goes back",
        code()
            .replace(
                RESTORE.resolve("recover/UndoPlanner.java"),
                "if (!mayHaveServed(undone)) {",
                "if (true) {"));
  }

  @Test
  void findsUndoThatLeavesSeveralClusters() throws Exception {
    assertFinds(
        "a person has to choose without a cause",
        code()
            .replace(
                RESTORE.resolve("recover/UndoPlanner.java"),
                "if (isOvertaken(undone)) {",
                "if (undone.newRevision() > 0) {")
            .replace(
                RESTORE.resolve("recover/UndoPlanner.java"),
                "history.get().recordReturn(undone, clusterId, hosts.time().now());",
                ""));
  }

  /**
   * An earlier release took the oldest restore that fits, and listed only predecessors' clusters.
   */
  @Test
  void findsHiddenLineages() throws Exception {
    assertFinds(
        "status and retention do not see",
        code()
            .replace(
                REPOSITORY.resolve("lineage/OriginFinder.java"),
                "Optional<Succession> announced = announcement(successions);",
                "Optional<Succession> announced = Optional.empty();")
            .replace(
                REPOSITORY.resolve("lineage/OriginFinder.java"),
                "if (revision > latest.map(Finding::revision).orElse(0L)",
                "if (revision < latest.map(Finding::revision).orElse(Long.MAX_VALUE)")
            .replace(
                REPOSITORY.resolve("lineage/OriginFinder.java"),
                "long restoredUpTo = restored.map(Finding::revision).orElse(0L);",
                "long restoredUpTo = restored.isPresent() ? Long.MAX_VALUE : 0;")
            .replace(
                REPOSITORY.resolve("lineage/ClusterHistory.java"),
                "before(one.lineage()).forEach(earlier -> clusters.add(earlier.lineage().clusterId()));",
                "")
            .replace(
                REPOSITORY.resolve("lineage/Successions.java"),
                "history(current).before(current)",
                "history(current).upTo(current.clusterId()).orElseThrow().before(current)"));
  }

  @Test
  void findsRecoveryOfClusterThatHasHealed() throws Exception {
    assertFinds(
        "a healthy cluster is replaced",
        code()
            .replace(
                RESTORE.resolve("recover/RecoveryRun.java"),
                "planned.guard().requireStillLost();\n    } catch",
                "OldClusterCheck.Guard.NONE.requireStillLost();\n    } catch"));
  }

  @Test
  void findsRejoinThatEndsQuorum() throws Exception {
    assertFinds(
        "has ended the quorum",
        code()
            .replace(
                RESTORE.resolve("rejoin/Rejoin.java"),
                "() -> requireOthersVoting(planned, others)",
                "() -> {}"));
  }

  @Test
  void findsRepairThatRestoresOneOfSeveralMembers() throws Exception {
    EditedCode code =
        code()
            .replace(
                RESTORE.resolve("repair/RepairFindings.java"),
                "entry.name().isEmpty()).toList()",
                "entry.name().isEmpty()).limit(1).toList()");
    assertFindsWithRepairs("a repair starts a second cluster", code);
  }

  @Test
  void findsSharedAddressTakenForMember() throws Exception {
    assertFindsWithRepairs(
        "etcd will refuse its successor",
        code()
            .replace(
                RESTORE.resolve("peers/PeerStatus.java"),
                "memberId.isEmpty() || memberId.equals(member.id())",
                "true"));
  }

  @Test
  void findsRepairThatHidesLostUsers() throws Exception {
    assertFindsWithRepairs(
        "a repair hides a loss",
        code()
            .replace(
                RESTORE.resolve("repair/StartupRestore.java"),
                "salvage.revision() != backup.revision()",
                "true")
            .replace(
                RESTORE.resolve("repair/StartupRestore.java"),
                "return data.point().lineage().isEmpty()",
                "return true"));
  }

  @Test
  void findsRepairThatIgnoresOutageJournal() throws Exception {
    assertFindsWithRepairs(
        "a repair leaves out the outage journal",
        code()
            .replace(RESTORE.resolve("repair/StartupRestore.java"), "stored.isPresent()", "false"));
  }

  @Test
  void findsRecoveryThatIgnoresOutageJournal() throws Exception {
    assertFindsWithRepairs(
        "a recovery leaves out the outage journal",
        code()
            .replace(
                RESTORE.resolve("recover/BackupCatchUp.java"), "lineage.isPresent()", "false"));
  }

  @Test
  void findsCheckThatIgnoresFailedStarts() throws Exception {
    assertFindsWithRepairs(
        "etcd dies at each start",
        code()
            .replace(
                RESTORE.resolve("repair/StartupRepair.java"),
                "progressCheck(access, listener).run(files)",
                "files"));
  }

  @Test
  void findsStaleLineageAdvisedAfterLoss() throws Exception {
    assertFindsWithRepairs(
        "no finding advises the lost lineage",
        code()
            .replace(
                REPOSITORY.resolve("lineage/OriginFinder.java"),
                "replaced = replaced(source);",
                "replaced = byIdOrSource(source);"));
  }

  @Test
  void findsExerciseThatBlocksRepair() throws Exception {
    assertFindsWithRepairs(
        "the repository records a later recovery",
        code()
            .replace(
                REPOSITORY.resolve("lineage/Successions.java"),
                "history.mayHaveTakenPlace(one)",
                "(one.cause().isCertain() || history.isInEffect(one))"));
  }

  @Test
  void findsPlanThatSkipsPreconditionOfRun() throws Exception {
    assertFinds(
        "a plan has passed, but the run is refused",
        code()
            .replace(
                RESTORE.resolve("recover/OldClusterCheck.java"),
                "known = requireNoQuorum(old, overview, joiners);",
                "known = new java.util.TreeSet<>();"));
  }

  private static void assertFindsWithRepairs(String violation, EditedCode code) throws Exception {
    System.out.println(
        "seed " + code.findViolation(RepairScenario.class, violation) + ": " + violation);
  }

  private static void assertFinds(String violation, EditedCode code) throws Exception {
    System.out.println(
        "seed " + code.findViolation(RecoveryScenario.class, violation) + ": " + violation);
  }
}
