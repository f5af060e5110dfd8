package io.lodestone.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the three jobs through {@code --statefulset} on etcd as Helm charts install it. */
@OnNode
@Tag("slow")
@NullMarked
final class HelmReleaseTest {
  @ParameterizedTest
  @EnumSource
  @LongForm
  @Timeout(value = 40, unit = TimeUnit.MINUTES)
  void backsUpRestoresRepairsAndMigrates(Layout layout, TestNamespace here) throws Exception {
    ReleaseScenario scenario = ReleaseScenario.of(here, layout);
    scenario.install();
    scenario.backUp();
    scenario.restoreKeys();
    scenario.recoverLostNamespace();
    scenario.addRepair();
    scenario.restoreToPoint();
    scenario.surviveRestarts();
    scenario.surviveLostVolume();
    scenario.repairDamagedMember();
    scenario.scaleUp();
    scenario.migrateAndRollBack();
  }

  @Test
  void refusesRestoreThatStartScriptWouldErase(TestNamespace here) throws Exception {
    ReleaseScenario scenario = ReleaseScenario.of(here, Layout.CHART_12);
    scenario.installWithDisasterRecovery();
    scenario.refuseRestore("disasterRecovery.enabled=false");
  }

  @Test
  @LongForm
  void refusesRestoreUntilStopHookIsOff(TestNamespace here) throws Exception {
    ReleaseScenario scenario = ReleaseScenario.of(here, Layout.CHART_8);
    scenario.install("removeMemberOnContainerTermination=true");
    scenario.refuseRestore("removeMemberOnContainerTermination=false");
    assertThat(scenario.laptop().run("init", "--auto-repair").refusal())
        .contains("removeMemberOnContainerTermination=false");
    scenario.release().apply("removeMemberOnContainerTermination=false");
    scenario.restoreToPoint();
    scenario.surviveRestarts();
  }
}
