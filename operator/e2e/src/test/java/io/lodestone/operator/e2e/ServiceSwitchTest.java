package io.lodestone.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.lodestone.client.EtcdConnection;
import io.lodestone.operator.crd.MigrationResource;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** A cutover meets faults while it moves the clients of a Service. */
@OnNode
@Isolated
@LongForm
@Tag("slow")
@NullMarked
final class ServiceSwitchTest {
  private static final String CONTROLLERS = "kube-controller-manager";

  @Test
  void keepsOldPodsAndNamesTheCauseWhileEndpointsLag(TestNamespace here) throws IOException {
    cutOverWithLaggingEndpoints(
        here,
        () -> {
          TestNamespace.eventually("the failed step")
              .atMost(Duration.ofMinutes(4))
              .untilAsserted(
                  () -> assertThat(message(here)).contains("still leads to old-0", CONTROLLERS));
          assertThat(here.pods("app=old")).hasSize(1).noneMatch(pod -> pod.isMarkedForDeletion());
        });

    assertThat(message(here)).doesNotContain("still leads to");
  }

  @Test
  void continuesAfterKillWhileEndpointsLag(TestNamespace here) throws IOException {
    cutOverWithLaggingEndpoints(
        here, () -> here.pods("job-name=move-migration").forEach(here.node()::kill));
  }

  @Test
  void cutsOverWithRoleOfEarlierRelease(TestNamespace here) {
    try (EtcdConnection clients = MovedClusterTest.declareBothSides(here, 1);
        SteadyWriter writer = SteadyWriter.start(clients)) {
      follow(here, "");
      Role role = here.get(Role.class, "move-migration");
      assertThat(role.getRules().removeIf(rule -> rule.getResources().contains("endpointslices")))
          .isTrue();
      here.node().client().resource(role).update();

      beginCutover(here);

      assertCutOver(here, writer);
      assertThat(here.kubectl("logs", "job/move-migration"))
          .contains("may not list EndpointSlices");
    }
  }

  @Test
  void namesFailedCutoverJobAndRunsItsReplacement(TestNamespace here) {
    try (EtcdConnection clients = MovedClusterTest.declareBothSides(here, 1);
        SteadyWriter writer = SteadyWriter.start(clients)) {
      MovedClusterTest.declareCutoverJob(here, "false");
      follow(here, ", cutoverJob: announce");

      beginCutover(here);
      TestNamespace.eventually("the failed step")
          .untilAsserted(() -> assertThat(message(here)).contains("the Job announce has failed"));
      here.kubectl("delete", "job/announce");
      MovedClusterTest.declareCutoverJob(here, "true");

      assertCutOver(here, writer);
    }
  }

  /** Runs {@code duringLag} while the endpoints lag, and checks that the cutover then succeeds. */
  private static void cutOverWithLaggingEndpoints(TestNamespace here, Runnable duringLag)
      throws IOException {
    try (EtcdConnection clients = MovedClusterTest.declareBothSides(here, 1);
        SteadyWriter writer = SteadyWriter.start(clients)) {
      follow(here, "");

      here.node().switchOff(CONTROLLERS);
      try {
        beginCutover(here);
        duringLag.run();
      } finally {
        here.node().switchOn(CONTROLLERS);
      }

      assertCutOver(here, writer);
    }
  }

  private static void follow(TestNamespace here, String moreFields) {
    here.declare("EtcdMigration", "move", MovedClusterTest.MOVE + moreFields);
    here.awaitReason(MigrationResource.class, "move", "Following");
  }

  /** Returns once the Service has its new selector. */
  private static void beginCutover(TestNamespace here) {
    here.change(MigrationResource.class, "move", "cutover: true");
    TestNamespace.eventually("the new selector")
        .until(
            () -> here.get(Service.class, "clients").getSpec().getSelector().containsValue("new"));
  }

  private static void assertCutOver(TestNamespace here, SteadyWriter writer) {
    here.awaitReason(MigrationResource.class, "move", "CutOver");
    MovedClusterTest.assertInUse(here, "new", writer);
  }

  private static String message(TestNamespace here) {
    return TestNamespace.message(here.get(MigrationResource.class, "move"));
  }
}
