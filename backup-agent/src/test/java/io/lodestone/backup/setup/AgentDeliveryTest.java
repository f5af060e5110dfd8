package io.lodestone.backup.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Closer;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Delivers the settings for a real cluster to two machines in folders, which run real agents. */
@Tag("slow")
final class AgentDeliveryTest {
  private static final String LAUNCHER = "lodestone.launcher";
  private static final String KEYSET = "/etc/lodestone/shop.keyset.json";
  private static final String PASSWORD = "/etc/lodestone/shop.password";

  @TempDir static Path data;
  private static EtcdCluster etcd;
  private static Optional<String> launcher;

  @TempDir Path folder;
  private final String dead = "127.0.0.1:" + FreePorts.take();
  private final Keyset keyset = Keyset.generate();
  private AgentMachine sender;
  private AgentMachine first;
  private AgentMachine second;
  private boolean secondFails;

  @BeforeAll
  static void startCluster() throws Exception {
    launcher = Optional.ofNullable(System.setProperty(LAUNCHER, "/usr/bin/lodestone"));
    etcd = EtcdCluster.of(EtcdRelease.of("3.5"), data).rootPassword("secret").start();
  }

  @AfterAll
  static void stopCluster() {
    launcher.ifPresentOrElse(
        before -> System.setProperty(LAUNCHER, before), () -> System.clearProperty(LAUNCHER));
    etcd.close();
  }

  @BeforeEach
  void setUpSender() throws IOException {
    sender = new AgentMachine(folder.resolve("sender"));
    first = new AgentMachine(folder.resolve("first"));
    second = new AgentMachine(folder.resolve("second"));
    Files.createDirectories(folder.resolve("backup"));
    sender.write(KEYSET, keyset.toJson());
    sender.write(PASSWORD, "secret");
    configure(cluster("shop", etcd.endpoints().get(0)));
  }

  @AfterEach
  void stopAgents() {
    List.of(sender, first, second).forEach(AgentMachine::close);
  }

  @Test
  void restartsAgentsOnlyAfterChange() throws Exception {
    assertThat(deliver()).containsExactly(Map.entry("first", true), Map.entry("second", true));
    assertThat(deliver()).doesNotContainValue(true);

    String rotated = keyset.rotated().toJson();
    sender.write(KEYSET, rotated);
    configure(cluster("shop", etcd.endpoints().get(0)) + "    keep: 3 bases\n");
    assertThat(deliver()).doesNotContainValue(false);

    for (AgentMachine machine : List.of(first, second)) {
      assertThat(machine.machine.resolve(KEYSET)).hasContent(rotated);
      assertThat(machine.settings).content().contains("3 bases");
      assertThat(machine.starts).hasValue(2);
    }
  }

  @Test
  void restoresAllMachinesIfLastOneFails() throws Exception {
    deliver();
    Map<Path, String> before = files();
    sender.write("/etc/lodestone/agent.env", "NEW=variable\n");
    configure(cluster("shop", etcd.endpoints().get(0)) + "    keep: 3 bases\n");
    secondFails = true;

    assertThatThrownBy(this::deliver).hasMessageEndingWith("the other machines are as they were");

    assertThat(files()).isEqualTo(before);
    assertThat(first.runsAgent() && second.runsAgent()).isTrue();
    assertThat(first.starts).as("with the new files, and with the old ones").hasValue(3);
  }

  @Test
  void removesNewAgentIfSenderDiesBeforeCommit() throws Exception {
    try (Host host = new Host(first)) {
      assertThat(host.check(AgentDelivery.Bundle.of(sender.settings)).keys()).containsKey("shop");
      assertThat(host.install()).isTrue();
    }

    assertThat(files()).isEmpty();
    assertThat(first.runsAgent()).isFalse();
  }

  @Test
  void refusesBeforeAnyChange() throws Exception {
    String shop = cluster("shop", etcd.endpoints().get(0));
    deliver();
    Map<Path, String> before = files();

    configure(shop + cluster("small", dead));
    assertThatThrownBy(this::deliver).hasMessageStartingWith("cluster small: ");
    configure(cluster("renamed", etcd.endpoints().get(0)));
    assertThatThrownBy(this::deliver)
        .hasMessageContaining("shop, which the new settings would drop");
    configure(shop);
    sender.write(PASSWORD, "wrong");
    assertThatThrownBy(this::deliver).hasMessageContaining("password");
    sender.write(PASSWORD, "secret");
    assertThat(files()).isEqualTo(before);

    second.write(KEYSET, keyset.rotated().toJson());
    assertThatThrownBy(this::deliver).hasMessageContaining("has a key that the new keyset lacks");
    assertThat(first.starts).hasValue(1);
  }

  @Test
  void listsPresentMembersAndKeepsComments() throws Exception {
    configure(cluster("shop", dead + ", " + etcd.endpoints().get(0)));

    deliver();

    assertThat(AgentSettings.read(first.settings).cluster(Optional.empty()).endpoints())
        .singleElement()
        .asString()
        .endsWith(etcd.endpoints().get(0));
    assertThat(first.settings).content().contains("]    # ours");
  }

  @Test
  void keepsEndpointsThatDisagreeAboutMembers() throws Exception {
    try (EtcdCluster other =
            EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("other")).start();
        Host host = new Host(first)) {
      String mixed = other.endpoints().get(0) + ", " + etcd.endpoints().get(0);
      configure(cluster("shop", mixed));
      AgentDelivery.Bundle bundle = host.adapt(AgentDelivery.Bundle.of(sender.settings));

      assertThat(OfferedSettings.tryOut(first.machine, Optional.empty(), bundle).files())
          .containsEntry(first.settings, bundle.settings());
    }
  }

  @Test
  void readsPasswordFromDeliveredVariables() throws Exception {
    sender.write("/etc/lodestone/agent.env", "SHOP_PASSWORD=secret\n");
    configure(
        cluster("shop", etcd.endpoints().get(0))
            .replaceFirst("password-file: .*", "password-env: SHOP_PASSWORD"));

    assertThat(deliver()).doesNotContainValue(false);
  }

  private String cluster(String name, String endpoints) {
    return """
          %s:
            source:
              endpoints: [%s]    # ours
              user: root
              password-file: %s
            repository: {address: %s, keyset: %s}
        """
        .formatted(
            name,
            endpoints,
            sender.machine.resolve(PASSWORD),
            folder.resolve("backup"),
            sender.machine.resolve(KEYSET));
  }

  private void configure(String clusters) throws IOException {
    sender.write(
        AgentUnit.SETTINGS,
        "spool-directory: " + sender.machine.resolve("/run") + "\nclusters:\n" + clusters);
  }

  @CanIgnoreReturnValue
  private Map<String, Boolean> deliver() throws Exception {
    try (Closer closer = Closer.create()) {
      Map<String, AgentDelivery.Receiver> hosts = new LinkedHashMap<>();
      hosts.put("first", closer.register(new Host(first)));
      hosts.put("second", closer.register(new Host(second)));
      return AgentDelivery.deliver(
          new LocalAgent(sender.machine, sender.settings, Map.of()), hosts, step -> {});
    }
  }

  /** Returns the content of all files in /etc on the receiving machines. */
  private Map<Path, String> files() throws IOException {
    Map<Path, String> files = new TreeMap<>();
    for (AgentMachine machine : List.of(first, second)) {
      try (Stream<Path> tree = Files.walk(machine.machine.resolve("/etc"))) {
        for (Path file : tree.filter(Files::isRegularFile).toList()) {
          files.put(file, Files.readString(file));
        }
      }
    }
    return files;
  }

  /** Moves the sender's paths into the folder of another machine. */
  private final class Host implements AgentDelivery.Receiver {
    private final AgentMachine target;
    private final AgentUpdate update;

    Host(AgentMachine target) {
      this.target = target;
      this.update = new AgentUpdate(target.machine, Optional.empty(), List::of);
    }

    AgentDelivery.Bundle adapt(AgentDelivery.Bundle bundle) {
      String settings =
          bundle
              .settings()
              .replace(sender.machine.root().toString(), target.machine.root().toString());
      return new AgentDelivery.Bundle(AgentUnit.SETTINGS, settings, bundle.beside());
    }

    @Override
    public AgentDelivery.Trial check(AgentDelivery.Bundle bundle)
        throws IOException, InterruptedException {
      return update.check(adapt(bundle));
    }

    @Override
    public boolean install() throws IOException, InterruptedException {
      boolean started = update.install();
      if (secondFails && target.equals(second)) {
        throw new LodestoneException("the agent does not work", "read its log");
      }
      return started;
    }

    @Override
    public void undo() throws IOException, InterruptedException {
      update.undo();
    }

    @Override
    public void commit() throws IOException, InterruptedException {
      update.commit();
    }

    @Override
    public void close() throws IOException {
      update.close();
    }
  }
}
