package io.lodestone.migrate.simulation;

import io.lodestone.testkit.simulation.EditedCode;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Shows that the simulation of a replacement can fail, as {@link KnownFaultsTest} does for new
 * clusters.
 */
@NullMarked
@Tag("slow")
@Tag("ci")
final class ReplacementFaultsTest {
  @RegisterExtension static final QuietLog QUIET = new QuietLog();

  @TempDir Path folder;

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "two API servers are down | journal/MachineHistory | Comparator.comparing(this::isApplied) | Comparator.comparing(this::isApplied).reversed()",
        "a machine is left HALFWAY | journal/MachineHistory | endsWith(change, Event.RESTORED_MACHINE) | !isApplied(change)",
        "skipped without force | members/MachineSteps | if (forced) { | if (true) {",
        "the migration does not end | members/MachineSteps | machines.orElseThrow().applyByForce(change) | machines.orElseThrow().apply(change, Map.of())",
        "removed under its clients | members/MemberReplacement | seen.error().isPresent() | false",
        "removed although it is needed | members/MemberReplacement | machines.verify(forced) | machines.verify(true)",
        "the migration does not end | members/MemberReplacement | machines.releaseNewMembers(forced) | machines.releaseNewMembers(false)",
        "the leader is removed | members/Membership | leaderOutside(leaving); | ;",
        "the quorum is lost | members/Membership | !changes.survey().reaches(id) | false"
      })
  void findsFaultInMemberReplacement(String violation, String file, String text, String fault)
      throws Exception {
    assertFinds(violation, "../migrator/src/main/java/io/lodestone/migrate/" + file, text, fault);
  }

  @Test
  void findsForcedMoveThatNeedsAllMachines() throws Exception {
    assertFinds(
        "the migration does not end",
        "src/main/java/io/lodestone/relocation/SshMachines",
        "host.moveApiServerByForce(",
        "host.moveApiServer(");
  }

  @Test
  void findsPlanThatSkipsPreconditionOfMachine() throws Exception {
    long seed =
        new EditedCode(folder, "io.lodestone.migrate", "io.lodestone.relocation")
            .replace(
                Path.of(
                    "../migrator/src/main/java/io/lodestone/migrate/members/MachinePreconditions.java"),
                "machines.stateBefore(change)",
                "change.member()")
            .findViolation(ReplacementPlanScenario.class, PlanInvariant.VIOLATION);
    System.out.println("seed " + seed + ": " + PlanInvariant.VIOLATION);
  }

  private void assertFinds(String violation, String file, String text, String fault)
      throws Exception {
    long seed =
        new EditedCode(folder, "io.lodestone.migrate", "io.lodestone.relocation")
            .replace(Path.of(file + ".java"), text, fault)
            .findViolation(ReplacementScenario.class, violation);
    System.out.println("seed " + seed + ": " + violation);
  }
}
