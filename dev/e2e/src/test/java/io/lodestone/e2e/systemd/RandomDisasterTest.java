package io.lodestone.e2e.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.CompactionRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.e2e.lab.SystemdMachine;
import io.lodestone.e2e.systemd.Disaster.Event;
import io.lodestone.e2e.systemd.Disaster.Loss;
import io.lodestone.e2e.systemd.Disaster.WayBack;
import io.lodestone.testkit.production.Applications;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Follows the manual with default options after a {@link Disaster}, while clients write, lock and
 * watch. {@code -Dlodestone.disasters.seed} sets the first seed, and {@code
 * -Dlodestone.disasters.seeds} their number.
 */
@NullMarked
@Tag("slow")
@Tag("ci")
@EnabledIf("io.lodestone.e2e.lab.SystemdMachine#isPossible")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class RandomDisasterTest {
  private static final Duration LEASE_TTL = Duration.ofSeconds(20);
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final int CHURNED_KEYS = 8;
  private static final int CHURNED_VALUE_BYTES = 256 << 10;

  @TempDir Path folder;
  private BackedUpCluster cluster;
  private EtcdConnection root;
  private Applications applications;

  /** The present password of each user that has one. */
  private final Map<String, String> passwords =
      new HashMap<>(Map.of("root", BackedUpCluster.FIRST_PASSWORD));

  static Stream<Disaster> disasters() {
    long first = Long.getLong("lodestone.disasters.seed", 0);
    return LongStream.range(first, first + Long.getLong("lodestone.disasters.seeds", 3))
        .mapToObj(Disaster::draw);
  }

  @BeforeEach
  void startCluster() throws Exception {
    cluster = new BackedUpCluster(folder);
    applications = new Applications(cluster.applicationChannel(), LEASE_TTL);
    cluster.start();
    root = cluster.connectAs("root");
    applications.start();
  }

  @AfterEach
  void stopCluster() throws Exception {
    applications.close();
    cluster.close();
  }

  @ParameterizedTest
  @MethodSource("disasters")
  void endsInOneWorkingProtectedCluster(Disaster disaster) throws Exception {
    if (!disaster.replacesRunningCluster()) {
      applications.register(5); // Otherwise their leases end, as the manual says.
    }
    if (disaster.slowBucket()) {
      cluster.slowDownBucket();
    }
    play(disaster.eventsBeforePoint());
    cluster.etcdctl("put /config good");
    cluster.awaitBackup();
    long point = root.revision();
    Map<String, String> passwordsAtPoint = Map.copyOf(passwords);
    play(disaster.eventsAfterPoint());

    suffer(disaster.loss());
    goBack(disaster, disaster.loss() == Loss.MISTAKE ? " --at " + point : "");
    root = cluster.connectAs("root"); // A connection refuses a cluster with another id.

    assertThat(cluster.etcdctl("get /config")).contains("good");
    if (disaster.loss() == Loss.QUORUM && disaster.wayBack() == WayBack.RECOVER) {
      assertThat(cluster.etcdctl("get /last")).as("a write of the survivor").contains("written");
    }
    applications.verify(PATIENCE);
    applications.handOverLock(PATIENCE);
    churn();
    applications.verify(PATIENCE);
    assertMembersAgree();
    assertProtected(passwordsAtPoint);
    cluster.awaitBackup();
  }

  private void play(List<Event> events) throws Exception {
    for (Event event : events) {
      switch (event) {
        case CHURN -> churn();
        case LOCK_HANDOVER -> applications.handOverLock(PATIENCE);
        case NEW_USER -> setPassword("user" + passwords.size());
        case NEW_ROOT_PASSWORD -> setPassword("root");
      }
    }
  }

  /** Writes one and a half times the quota, and compacts often enough to stay within it. */
  private void churn() {
    ByteString value = ByteString.copyFrom(new byte[CHURNED_VALUE_BYTES]);
    long roundBytes = (long) CHURNED_KEYS * CHURNED_VALUE_BYTES;
    for (long written = 0; written < BackedUpCluster.QUOTA_BYTES * 3 / 2; written += roundBytes) {
      long roundStart = root.revision();
      for (int i = 0; i < CHURNED_KEYS; i++) {
        root.write(
            KVGrpc.getPutMethod(),
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("/churn/" + i))
                .setValue(value)
                .build());
      }
      root.write(
          KVGrpc.getCompactMethod(),
          CompactionRequest.newBuilder().setRevision(roundStart + 1).setPhysical(true).build());
    }
  }

  /** Adds the user unless it is root, and waits for the base that holds the change. */
  private void setPassword(String user) throws Exception {
    int bases = cluster.bases();
    String password = "password-" + System.nanoTime();
    if (user.equals("root")) {
      cluster.changeRootPassword(password);
    } else {
      cluster.etcdctl("user add %s:%s".formatted(user, password));
    }
    passwords.put(user, password);
    await("a base with the changed users")
        .atMost(PATIENCE)
        .pollInterval(Duration.ofSeconds(3))
        .until(() -> cluster.bases() > bases);
  }

  private void suffer(Loss loss) throws Exception {
    switch (loss) {
      case ALL_DATA -> wipe(cluster.machines());
      case QUORUM -> {
        cluster.etcdctl("put /last written");
        wipe(cluster.machines().subList(1, 3));
      }
      case MISTAKE -> {
        cluster.etcdctl("put /config bad");
        cluster.awaitBackup();
      }
    }
  }

  private static void wipe(List<SystemdMachine> machines) throws Exception {
    for (SystemdMachine machine : machines) {
      machine.run("systemctl kill --signal=KILL etcd; systemctl stop etcd; rm -rf /var/lib/etcd/*");
    }
  }

  private void goBack(Disaster disaster, String at) throws Exception {
    switch (disaster.wayBack()) {
      case RECOVER -> recover(disaster, at);
      case RESTORE_ALL -> {
        wipe(cluster.machines());
        cluster.first().run("launcher restore --data-dir /var/lib/restored" + at);
        Path restored = cluster.first().path("/var/lib/restored");
        for (SystemdMachine machine : cluster.machines()) {
          machine.run(
              "cp -r %s/. /var/lib/etcd && chown -R etcd /var/lib/etcd"
                  .formatted(restored.resolve(machine.name())));
        }
        startMembers();
      }
      case RESTORE_EACH -> {
        // The other members, and so the clients and the backup, go on until it is their turn.
        for (SystemdMachine machine : cluster.machines()) {
          wipe(List.of(machine));
          machine.run("launcher restore --data-dir /var/lib/etcd --name " + machine.name() + at);
        }
        startMembers();
      }
    }
  }

  /** If a survivor is ahead of the backup, the manual says to repeat the command from that one. */
  private void recover(Disaster disaster, String at) throws Exception {
    String command =
        "launcher recover --yes "
            + cluster.hostOptions("host0,host1,host2")
            + at
            + (disaster.replacesRunningCluster() ? " --replace-running" : "");
    try {
      cluster.first().run(command);
    } catch (IOException refusal) {
      if (disaster.loss() != Loss.QUORUM || !refusal.toString().contains("--accept lost-writes")) {
        throw refusal;
      }
      cluster.first().run(command + " --from-survivor");
    }
  }

  private void startMembers() throws Exception {
    for (SystemdMachine machine : cluster.machines()) {
      machine.run("systemctl start --no-block etcd");
    }
    for (SystemdMachine machine : cluster.machines()) {
      machine.run("systemctl start etcd");
    }
  }

  private void assertMembersAgree() throws Exception {
    long revision = applications.write();
    List<Integer> hashes = new ArrayList<>();
    for (Endpoint member : root.endpoints()) {
      await().atMost(PATIENCE).until(() -> root.appliedRevision(member) >= revision);
      hashes.add(root.hashKv(member, revision).getHash());
    }
    assertThat(hashes).as("the members' HashKV").containsOnly(hashes.get(0));
    for (SystemdMachine machine : cluster.machines()) {
      assertThat(machine.run("etcdctl alarm list")).isBlank();
      assertThat(machine.run("etcdctl member list").lines()).hasSize(3);
    }
  }

  /** Users are those of the point. Root keeps its present password, which the agents have. */
  private void assertProtected(Map<String, String> passwordsAtPoint) throws Exception {
    EtcdConnection stranger = cluster.connectAs("stranger");
    assertThatThrownBy(
            () ->
                stranger.range(
                    RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("/config")).build()))
        .hasStackTraceContaining("permission denied");
    for (SystemdMachine machine : cluster.machines()) {
      for (Map.Entry<String, String> login : passwords.entrySet()) {
        String user = login.getKey();
        String answer =
            machine.run(
                "etcdctl --user %1$s:%2$s user get %1$s 2>&1 || :"
                    .formatted(user, login.getValue()));
        assertThat(answer)
            .contains(
                passwordsAtPoint.containsKey(user) ? "User: " + user : "authentication failed");
      }
    }
  }
}
