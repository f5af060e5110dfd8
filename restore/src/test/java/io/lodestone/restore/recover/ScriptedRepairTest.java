package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.restore.machine.BitnamiScripts;
import io.lodestone.restore.machine.EtcdSettings;
import io.lodestone.restore.repair.RepairDecision;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A repair that runs before Bitnami's start script, in a pod that its cluster does not list. */
final class ScriptedRepairTest extends RepairFixture {
  private void startPod(String clusterState) throws Exception {
    start(3);
    machine.isContainer = true;
    mountDataVolume();
    starting.scripts =
        BitnamiScripts.of(
            new EtcdSettings(Map.of("on-k8s", "yes", "initial-cluster-state", clusterState)));
  }

  private void removeMember() {
    cluster.members.remove(machine.lastWritten().memberId);
  }

  @Test
  void leavesNewPodToScript() throws Exception {
    startPod("existing");
    wipe();
    removeMember();

    assertThat(repair().action()).isEqualTo(RepairDecision.FIRST_START);
    assertThat(cluster.members).hasSize(2);
  }

  @Test
  void addsEmptyPodThatScriptWouldTakeForFounder() throws Exception {
    startPod("new");
    wipe();
    removeMember();

    assertThat(boot()).isEqualTo(RepairDecision.REJOIN);
    assertThat(cluster.members).hasSize(3);
  }

  @Test
  void rejoinsDamagedMemberThatHookRemoved() throws Exception {
    startPod("existing");
    corrupt();
    removeMember();
    write("/var/lib/etcd/member_id", "removed");
    write("/var/lib/member_removal.log", "Member 1 removed from cluster 2");

    assertThat(boot()).isEqualTo(RepairDecision.REJOIN);
    assertThat(machine.disk.path("/var/lib/member_removal.log")).doesNotExist();
    assertThat(machine.disk.path("/var/lib/etcd/member_id"))
        .hasContent(Long.toHexString(machine.lastWritten().memberId));
  }
}
