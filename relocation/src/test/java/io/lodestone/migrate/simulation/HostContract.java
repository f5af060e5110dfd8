package io.lodestone.migrate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import io.lodestone.relocation.host.ClusterRef;
import io.lodestone.relocation.host.Host;
import io.lodestone.relocation.host.OldMachine;
import io.lodestone.restore.machine.MemberInstaller;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/**
 * What a migration relies on in a machine, whether it is real or simulated. Successful restarts of
 * API servers and agents are tested only in the lab.
 */
@NullMarked
abstract class HostContract {
  /**
   * Two machines before a migration.
   *
   * @param old has the member old1 with its repair, an agent and an API server
   * @param added has an etcd that is stopped and disabled
   * @param silent a client URL at which nothing answers
   */
  record Subject(Host old, Host added, ClusterRef cluster, List<String> silent) {
    boolean repairsItself() throws IOException, InterruptedException {
      return old.oldMachine(cluster).member().orElseThrow().repairsItself();
    }
  }

  interface Case {
    void run(Subject subject) throws IOException, InterruptedException;
  }

  abstract void check(Case test) throws Exception;

  /** Takes the old member out of its cluster. */
  void removeOldMember() {}

  @Test
  void describesOldMachine() throws Exception {
    check(
        s -> {
          OldMachine machine = s.old().oldMachine(s.cluster());
          assertThat(machine.member().orElseThrow().name()).isEqualTo("old1");
          assertThat(machine.apiServer()).isTrue();
          assertThat(machine.kubeadm()).isTrue();
        });
  }

  @Test
  void repeatsAndUndoesInstallation() throws Exception {
    check(
        s -> {
          MemberInstaller.State before = s.added().newMachine().state();
          s.added().removeMember("new1", before);
          s.added().requireVacant("new1");
          Map<String, String> variables =
              Map.of("ETCD_NAME", "new1", "ETCD_DATA_DIR", MemberInstaller.dataDirectory("new1"));

          s.added().installMember("new1", variables, Map.of(), SimulatedHost.HARDENING);
          s.added().installMember("new1", variables, Map.of(), SimulatedHost.HARDENING);
          assertThat(s.added().newMachine().state().enabled()).isTrue();
          assertThatThrownBy(() -> s.added().requireVacant("new1"))
              .hasMessageContaining("already exists");

          s.added().removeMember("new1", before);
          s.added().removeMember("new1", before);
          assertThat(s.added().newMachine().state()).isEqualTo(before);
          s.added().requireVacant("new1");
        });
  }

  @Test
  void turnsRepairOffAndOnAgain() throws Exception {
    check(
        s -> {
          String backup = s.old().backupForRepair(s.cluster());
          assertThat(s.repairsItself()).isTrue();
          s.old().pauseRepair(s.cluster());
          s.old().pauseRepair(s.cluster());
          assertThat(s.repairsItself()).isFalse();
          s.old().enableRepair(s.cluster(), backup);
          s.old().enableRepair(s.cluster(), backup);
          assertThat(s.repairsItself()).isTrue();
        });
  }

  @Test
  void retiresOnlyOldMember() throws Exception {
    check(
        s -> {
          assertThatThrownBy(() -> s.old().retire(s.cluster(), List.of("http://old1:2380")))
              .hasMessageContaining("belongs to the new cluster");
          assertThat(s.repairsItself()).isTrue();
          removeOldMember();
          s.old().retire(s.cluster(), List.of("http://new1:2380"));
          s.old().retire(s.cluster(), List.of("http://new1:2380"));
          assertThat(s.repairsItself()).isFalse();
        });
  }

  @Test
  void keepsApiServerWhileNoNewMemberAnswers() throws Exception {
    check(
        s -> {
          Map<String, String> before = s.old().apiServerFlags();
          assertThatThrownBy(() -> s.old().moveApiServer(s.silent()))
              .isInstanceOf(LodestoneException.class);
          assertThatThrownBy(() -> s.old().moveApiServerByForce(s.silent()))
              .isInstanceOf(LodestoneException.class);
          assertThat(s.old().apiServerFlags()).isEqualTo(before);
        });
  }

  @Test
  void keepsAgentWhileNoNewMemberAnswers() throws Exception {
    check(
        s -> {
          List<String> urls = s.cluster().urls();
          String before = s.old().agentSource(urls);
          assertThatThrownBy(() -> s.old().moveAgent(urls, s.silent()))
              .isInstanceOf(LodestoneException.class);
          assertThat(s.old().agentSource(urls)).isEqualTo(before);
          s.old().restoreAgent(urls, before);
          assertThat(s.old().agentSource(urls)).isEqualTo(before);
        });
  }

  @Test
  void tellsMachinesWithAgentFromThoseWithout() throws Exception {
    check(
        s -> {
          List<String> urls = s.cluster().urls();
          String bundle = s.old().exportAgent(urls);
          assertThatThrownBy(() -> s.old().requireRoomForAgent(bundle))
              .hasMessageContaining("already has");
          s.added().requireRoomForAgent(bundle);
          s.added().uninstallAgent();
          assertThat(s.added().hasAgent(urls)).isFalse();
          assertThatThrownBy(() -> s.added().awaitBackup(urls, Duration.ZERO))
              .hasMessageContaining("no agent");
          assertThatThrownBy(() -> s.added().backupForRepair(s.cluster()))
              .hasMessageContaining("no backup of this cluster");
        });
  }
}
