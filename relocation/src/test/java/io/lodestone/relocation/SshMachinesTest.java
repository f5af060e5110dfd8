package io.lodestone.relocation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.client.ClientOptions;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.migrate.RemainingClients.Connections;
import io.lodestone.migrate.journal.MachineChange;
import io.lodestone.migrate.journal.MachineChange.Kind;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One machine on each side is dead. A script stands in for ssh and the other machines. */
@NullMarked
final class SshMachinesTest {
  /**
   * Appends each call to the file $1, and answers with connections. Old members are in containers.
   */
  private static final String MACHINE =
      """
      while read -r call; do
        echo "$call" >>"$1"
        case $call in *addresses*) echo 'lodestone-remote {"failure":null,"result":[]}' && continue ;; esac
        case $call in *containerConnections*) echo 'lodestone-remote {"failure":null,"result":[{"local":"172.17.0.2:2379","remote":"192.0.2.9:40000","program":"etcd","managed":true},{"local":"172.17.0.2:2379","remote":"192.0.2.5:40000","program":"etcd","managed":true}]}' && continue ;; esac
        case $1 in *old) case $call in *connections*) echo 'lodestone-remote {"failure":null,"result":[{"local":"192.0.2.5:40000","remote":"192.0.2.1:2379","program":"java","managed":true}]}' && continue ;; esac ;; esac
        echo 'lodestone-remote {"failure":null,"result":[{"local":"127.0.0.2:2379","remote":"127.0.0.9:40000","program":"etcd","managed":true}]}'
      done
      """;

  @TempDir Path folder;

  @Test
  void movesApiServerPastDeadMachineOnlyByForce() throws Exception {
    MachineChange move = new MachineChange(Kind.MOVE_API_SERVER, "old");
    try (SshMachines machines = machines()) {
      assertThatThrownBy(() -> machines.apply(move, Map.of())).hasMessageContaining("dead-old");

      machines.applyByForce(move);

      assertThat(folder.resolve("old")).content().contains("moveApiServerByForce");
      assertThat(machines.isUnreachable(move)).isFalse();
      assertThat(machines.isUnreachable(new MachineChange(Kind.MOVE_API_SERVER, "dead-old")))
          .isTrue();
    }
  }

  @Test
  void listsClientsOfMachinesThatAnswerAndNamesTheOthers() throws Exception {

    try (SshMachines machines = machines()) {
      Connections seen = machines.connections(/* ofOldMembers= */ false, Instant.EPOCH);

      assertThat(seen.programs()).containsExactly("127.0.0.9 at new");
      assertThat(seen.error().orElseThrow()).contains("dead-new").doesNotContain("dead-old");
      assertThatThrownBy(() -> machines.connectedClients(false)).hasMessageContaining("dead-new");
    }
  }

  @Test
  void listsForwardedClientOfContainerButNotOwnPrograms() throws Exception {
    try (SshMachines machines = machines()) {
      assertThat(machines.connections(/* ofOldMembers= */ true, Instant.EPOCH).programs())
          .containsExactly("192.0.2.9 at old");
    }
  }

  @Test
  void undoesStartThatEarlierBuildHasJournaled() throws Exception {
    try (SshMachines machines = machines()) {
      machines.undo(
          new MachineChange(Kind.START_MEMBER, "new"),
          "{\"enabled\":true,\"active\":true,\"files\":[]}");
    }
    assertThat(folder.resolve("new"))
        .content()
        .contains("removeMember", "\"lacksService\":false", "\"lacksUser\":false");
  }

  private SshMachines machines() {
    SshHosts.Ssh ssh =
        host ->
            List.of(
                "sh",
                "-c",
                host.startsWith("dead") ? "exit 255" : MACHINE,
                "sh",
                folder.resolve(host).toString());
    return new SshMachines(
        new Layout(
            ClientOptions.of("127.0.0.1:2379"),
            List.of("dead-old", "old"),
            List.of(target("dead-new"), target("new")),
            Optional.empty(),
            /* newCluster= */ false),
        new SshHosts(ssh, Duration.ofMinutes(1)),
        Scheduler.system());
  }

  private static Layout.Target target(String name) {
    return new Layout.Target(
        name, name, URI.create("http://127.0.0.2:2380"), URI.create("http://127.0.0.2:2379"));
  }
}
