package io.lodestone.backup.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.backup.config.ClusterValues;
import io.lodestone.client.Endpoint;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Delivers settings for a real cluster to a machine in a folder, whose systemctl does nothing. */
@Tag("slow")
final class AgentDeliveryTest {
  private static final String LAUNCHER = "lodestone.launcher";
  private static final String SETTINGS = "/etc/lodestone/agent.yaml";

  @TempDir static Path folder;
  private static EtcdCluster etcd;
  private static Optional<String> launcher;

  private final String dead = "127.0.0.1:" + FreePorts.take();
  private Machine machine;

  @BeforeAll
  static void start() throws Exception {
    launcher = Optional.ofNullable(System.setProperty(LAUNCHER, "/usr/bin/lodestone"));
    etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).members(3).start();
  }

  @AfterAll
  static void stop() {
    launcher.ifPresentOrElse(
        before -> System.setProperty(LAUNCHER, before), () -> System.clearProperty(LAUNCHER));
    etcd.close();
  }

  @BeforeEach
  void installMachine(@TempDir Path root) throws IOException {
    machine = new Machine(root, "cp4", Optional.empty());
    Files.createDirectories(root.resolve("run/systemd/system"));
    Files.createDirectories(root.resolve("etc/systemd/system"));
    Path systemctl =
        Files.writeString(
            Files.createDirectories(root.resolve("usr/bin")).resolve("systemctl"), "#!/bin/sh\n");
    assertThat(systemctl.toFile().setExecutable(true)).isTrue();
  }

  @Test
  void listsPresentMembersAndMayBeRepeated() throws Exception {
    String outdated = settings(" [\"%s\", \"%s\"]    # ours".formatted(dead, first()));

    deliver(outdated);
    deliver(outdated);

    assertThat(delivered()).containsExactlyInAnyOrderElementsOf(members());
    assertThat(machine.resolve(SETTINGS)).content().contains("]    # ours");
    assertThatThrownBy(() -> deliver(outdated + "    keep: 1 base\n"))
        .hasMessageContaining("already exists");
  }

  @Test
  void addsClusterButNoSecretsOfUnreachableOne() throws Exception {
    String one = settings(" [%s]".formatted(first()));
    String second = "  small:\n    source: {endpoints: [%s]}\n    repository: " + folder + "\n";
    deliver(one);
    String before = Files.readString(machine.resolve(SETTINGS));

    assertThatThrownBy(
            () -> deliver(one + second.formatted(dead), Map.of("small.password", "secret")))
        .hasMessageStartingWith("cluster small: ");
    assertThat(machine.resolve(SETTINGS)).hasContent(before);
    assertThat(machine.list("/etc/lodestone")).containsExactly("agent.yaml");

    deliver(one + second.formatted(first()), Map.of("small.password", "secret"));
    assertThat(AgentSettings.read(machine.resolve(SETTINGS)).names())
        .containsExactly("shop", "small");
    assertThatThrownBy(() -> deliver(one)).hasMessageContaining("already exists");
  }

  @Test
  void updatesListWithOneEndpointOnEachLine() throws Exception {
    deliver(settings("\n        - %s # gone\n        - '%s'".formatted(dead, first())));

    assertThat(delivered()).containsExactlyInAnyOrderElementsOf(members());
  }

  @Test
  void keepsEndpointsThatDisagreeAboutMembers() throws Exception {
    try (EtcdCluster other =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("other")).start()) {
      String mixed = settings(" [%s, %s]".formatted(other.endpoints().get(0), first()));

      deliver(mixed);

      assertThat(machine.resolve(SETTINGS)).hasContent(mixed);
    }
  }

  @Test
  void readsPasswordFromDeliveredVariables() throws Exception {
    String settings =
        settings(" [%s]\n      user: root\n      password-env: ROOT_PASSWORD".formatted(first()));

    AgentDelivery.receive(
        machine,
        Optional.empty(),
        new AgentDelivery.Bundle(
            SETTINGS, settings, Map.of("agent.env", "ROOT_PASSWORD=secret\n")));

    assertThat(machine.resolve(SETTINGS)).content().contains("password-env: ROOT_PASSWORD");
  }

  private static String first() {
    return etcd.endpoints().get(0);
  }

  private static List<Endpoint> members() {
    return etcd.endpoints().stream().map(Endpoint::parse).toList();
  }

  private static String settings(String endpoints) {
    return "clusters:\n  shop:\n    source:\n      endpoints:%s\n    repository: %s\n"
        .formatted(endpoints, folder);
  }

  private void deliver(String settings) throws Exception {
    deliver(settings, Map.of());
  }

  private void deliver(String settings, Map<String, String> beside) throws Exception {
    AgentDelivery.receive(
        machine, Optional.empty(), new AgentDelivery.Bundle(SETTINGS, settings, beside));
  }

  private List<Endpoint> delivered() {
    return ClusterValues.source(
            AgentSettings.read(machine.resolve(SETTINGS)).cluster(Optional.empty()), Map.of())
        .endpoints();
  }
}
