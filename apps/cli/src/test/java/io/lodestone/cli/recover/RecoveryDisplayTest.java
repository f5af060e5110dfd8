package io.lodestone.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.restore.plan.Origin;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.recover.RecoveryOverview;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

@NullMarked
final class RecoveryDisplayTest {
  private static final RecoveryPlan.Point POINT =
      new RecoveryPlan.Point("/backup", Optional.empty(), 5, Instant.EPOCH, 0, Instant.EPOCH);

  private final StringWriter err = new StringWriter();
  private final RecoveryDisplay display =
      new RecoveryDisplay(
          new CommandLine(CommandSpec.create()).setErr(new PrintWriter(err)).getCommandSpec());

  @Test
  void asksForOtherMachinesOnlyInNewPlan() {
    display.plan(overview(Origin.FINISHED), POINT);
    display.plan(overview(Origin.JOINED), POINT);
    assertThat(err.toString()).doesNotContain("must be recovered", "lost for good");

    display.plan(overview(Origin.NEW), POINT);
    assertThat(err.toString()).contains("m2, m3 must be recovered too", "lost for good");
  }

  private static RecoveryOverview overview(Origin origin) {
    RecoveryPlan plan = new RecoveryPlan(Instant.EPOCH, "", POINT, 2_000_000_000, List.of());
    return new RecoveryOverview(
        plan, origin, List.of(), List.of("m2", "m3"), Optional.empty(), List.of());
  }
}
