package io.lodestone.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.lodestone.api.HarmNotAcceptedException;
import io.lodestone.cli.Cli;
import io.lodestone.cli.TestUsers;
import io.lodestone.migrate.Migration;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.testkit.SecuredEtcd;
import io.lodestone.testkit.WatchRecorder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the commands of a migration refuse, and what they do not report as done. */
@Tag("slow")
@NullMarked
final class MigrateHarmsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String LOGIN = "--user=root:secret";
  private static final String MOVE = "run --to-running --cutover-when-steady --lease-grace=1ms";

  private final Path folder;

  MigrateHarmsTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void copiesUsersBeforeDataUnlessThatIsForbidden() throws Exception {
    try (EtcdCluster source = start("old");
        EtcdCluster destination = start("new")) {
      source.etcdctl("put", "secret", "swordfish");
      TestUsers.enable(source);

      assertRefused(
          migrate(source, destination, MOVE, LOGIN, "--copy-users=false"), "lost-authentication");
      assertThat(destination.etcdctl("get", "secret")).isEmpty();

      try (ChildProcess run = startRun(source, destination, LOGIN)) {
        await().atMost(TIMEOUT).until(run::output, log -> log.contains("STEADY"));
        assertThatThrownBy(() -> destination.etcdctl("get", "secret"))
            .hasMessageContaining("user name is empty");
        migrate(source, destination, "cutover --to-running", LOGIN).succeeded();
      }
      assertThat(destination.etcdctl(LOGIN, "get", "secret")).contains("swordfish");
    }
  }

  @Test
  void refusesOpenDestinationOfSourceThatDemandsCertificate() throws Exception {
    try (EtcdCluster source =
            SecuredEtcd.withoutUsers(EtcdRelease.of("3.5"), folder.resolve("old"))
                .flags("--enable-v2")
                .start();
        EtcdCluster destination = start("new")) {
      source.etcdctl("put", "secret", "swordfish");
      String tls = " " + String.join(" ", SecuredEtcd.options().subList(0, 3));
      String from = source.endpoints().get(0);
      String to = "http://" + destination.endpoints().get(0);
      String sides = " --endpoints=" + from + " --to-endpoints=" + to + tls;
      String directory = " --dir=" + folder.resolve("migration");

      for (String line :
          List.of(
              MOVE + sides + directory,
              "run --to-store-dir=" + folder.resolve("store") + sides + directory,
              "copy --once" + sides,
              "v2 --from=" + from + " --endpoints=" + to + tls)) {
        assertRefused(Cli.run(Cli.words("migrate " + line)), "lost-authentication");
      }
      assertThat(destination.etcdctl("get", "", "--prefix")).isEmpty();
      assertThat(folder.resolve("store")).doesNotExist();

      Cli.run(Cli.words("migrate copy --once --accept=lost-authentication" + sides)).succeeded();
      assertThat(destination.etcdctl("get", "secret")).contains("swordfish");
    }
  }

  @Test
  void refusesColdMoveOfGuardedDataIntoOpenCluster() throws Exception {
    try (EtcdCluster source = start("old");
        EtcdCluster destination = start("new")) {
      Path snapshot = folder.resolve("last.db");
      source.etcdctl("put", "secret", "swordfish");
      TestUsers.enable(source);
      source.etcdctl(LOGIN, "snapshot", "save", snapshot.toString());
      String cold =
          "migrate cold --from-snapshot-file=%s --endpoints=%s --dir=%s"
              .formatted(snapshot, destination.endpoints().get(0), folder.resolve("cold"));

      assertRefused(Cli.run(Cli.words(cold)), "lost-authentication");
      assertThat(destination.etcdctl("get", "secret")).isEmpty();

      Cli.run(Cli.words(cold, "--accept=lost-authentication")).succeeded();
      assertThat(destination.etcdctl("get", "secret")).contains("swordfish");
    }
  }

  @Test
  void refusesColdMoveOfDataThatOnlyCertificatesGuarded() throws Exception {
    try (EtcdCluster source =
            SecuredEtcd.withoutUsers(EtcdRelease.of("3.5"), folder.resolve("old")).start();
        EtcdCluster destination = start("new")) {
      Path snapshot = folder.resolve("last.db");
      source.etcdctl("put", "secret", "swordfish");
      source.etcdctl("snapshot", "save", snapshot.toString());
      String cold =
          "migrate cold --from-snapshot-file=%s --endpoints=%s --dir=%s"
              .formatted(snapshot, destination.endpoints().get(0), folder.resolve("cold"));

      assertRefused(Cli.run(Cli.words(cold)), "lost-authentication");

      assertThat(destination.etcdctl("get", "secret")).isEmpty();
    }
  }

  @Test
  void refusesRollbackFromGuardedDestinationToOpenSource() throws Exception {
    try (EtcdCluster source = start("old");
        EtcdCluster destination = start("new")) {
      String login = "--to-user=root:secret";
      source.etcdctl("put", "a", "1");
      TestUsers.enable(destination);
      migrate(source, destination, MOVE, login).succeeded();
      destination.etcdctl(LOGIN, "put", "secret", "swordfish");

      assertRefused(
          migrate(source, destination, "rollback --to-running --merge", login),
          "lost-authentication");

      assertThat(source.etcdctl("get", "secret")).isEmpty();
    }
  }

  @Test
  void refusesRollbackThatCannotHoldALock() throws Exception {
    try (EtcdCluster source = start("old");
        EtcdCluster destination = start("new")) {
      String member = source.etcdctl("member", "list").split(",", -1)[0];
      source.etcdctl(
          "member", "update", member, "--peer-urls=http://127.0.0.1:" + FreePorts.take());
      migrate(source, destination, MOVE).succeeded();
      String lease = destination.etcdctl("lease", "grant", "600").split(" ", 3)[1];
      destination.etcdctl("put", "leader", "held", "--lease=" + lease);

      assertRefused(
          migrate(source, destination, "rollback --to-running --merge"), "two-lock-holders");

      destination.etcdctl("put", "still", "open");
    }
  }

  @Test
  void refusesToLeaveV2KeysBehind() throws Exception {
    try (EtcdCluster source = start("old", "--enable-v2");
        EtcdCluster destination = start("new")) {
      HttpRequest put =
          HttpRequest.newBuilder(
                  URI.create("http://" + source.endpoints().get(0) + "/v2/keys/a?value=1"))
              .PUT(HttpRequest.BodyPublishers.noBody())
              .build();
      assertThat(
              HttpClient.newHttpClient()
                  .send(put, HttpResponse.BodyHandlers.discarding())
                  .statusCode())
          .isEqualTo(201);

      assertRefused(migrate(source, destination, MOVE), "v2-keys-left-behind");

      migrate(source, destination, MOVE, "--accept=v2-keys-left-behind").succeeded();
    }
  }

  @Test
  void cutsOverWithLockOnlyIfThatIsAccepted() throws Exception {
    try (EtcdCluster source = start("old");
        EtcdCluster destination = start("new");
        ChildProcess run = startRun(source, destination)) {
      await().atMost(TIMEOUT).until(run::output, log -> log.contains("STEADY"));
      lock(source);

      assertRefused(migrate(source, destination, "cutover --to-running"), "two-lock-holders");
      assertThat(source.etcdctl("put", "still", "open")).contains("OK");

      migrate(source, destination, "cutover --to-running --accept=two-lock-holders").succeeded();
      assertThat(destination.etcdctl("get", "leader")).contains("held");
    }
  }

  @Test
  void liftsFenceIfLockAppearsDuringCutover() throws Exception {
    try (EtcdCluster source = start("old");
        EtcdCluster destination = start("new")) {
      Migration migration =
          Migration.builder(source.endpoints().get(0), destination.endpoints().get(0))
              .directory(folder.resolve("migration"))
              .toRunning()
              .cutoverWhenSteady()
              .leaseGrace(Duration.ZERO)
              .listener(new LockAtFence(source))
              .build();

      assertThatThrownBy(migration::run)
          .isInstanceOf(HarmNotAcceptedException.class)
          .hasMessageContaining("two holders");

      assertThat(source.etcdctl("put", "still", "open")).contains("OK");
    }
  }

  private record LockAtFence(EtcdCluster source) implements MigrationListener {
    @Override
    public void entered(Phase phase) {
      if (phase == Phase.FENCE) {
        assertThatCode(() -> lock(source)).doesNotThrowAnyException();
      }
    }

    @Override
    public void progress(MigrationStatus status) {}
  }

  @Test
  void endsOnlyOnceWatcherHasLeft() throws Exception {
    try (EtcdCluster source = start("old");
        EtcdCluster destination = start("new");
        ChildProcess run = startRun(source, destination)) {
      ManagedChannel channel =
          Grpc.newChannelBuilder(source.endpoints().get(0), InsecureChannelCredentials.create())
              .build();
      try (WatchRecorder watcher = WatchRecorder.from(channel, 2)) {
        source.etcdctl("put", "route", "blue");
        await().atMost(TIMEOUT).until(() -> watcher.lastRevision() == 2);
        await().atMost(TIMEOUT).until(run::output, log -> log.contains("STEADY"));
        migrate(source, destination, "cutover --to-running").succeeded();

        Cli.Outcome refused = migrate(source, destination, "finish --to-running");

        assertThat(refused.exitCode()).isOne();
        assertThat(refused.err()).contains("still connected to the source: 1 watcher", "--force");
        assertThat(run.isAlive()).isTrue();
      } finally {
        channel.shutdownNow();
      }
      assertThat(run.waitFor(TIMEOUT.toSeconds())).as(run.output()).isZero();
    }
  }

  @Test
  void showsFailedCommandsAndRepeatsThemBesideTheirFile() throws Exception {
    try (EtcdCluster source = start("old");
        EtcdCluster destination = start("new")) {
      String config = "--config=" + writeSettings(source, destination);
      try (ChildProcess run =
          Cli.start(folder.resolve("run.log"), "migrate", "run", config, "--cutover-when-steady")) {
        await()
            .atMost(TIMEOUT)
            .until(
                () -> Cli.run("migrate", "status", config).out(),
                shown -> shown.contains("not sent to the destination"));
        Files.createFile(folder.resolve("may-cut-over"));
        Cli.run("migrate", "cutover", config).succeeded();
        assertThat(Cli.run("migrate", "status", config).out()).doesNotContain("not sent");

        assertThat(Cli.run("migrate", "rollback", config).exitCode()).isOne();
        assertThat(run.waitFor(TIMEOUT.toSeconds())).as(run.output()).isEqualTo(3);
      }
      assertThat(Cli.run("migrate", "status", config).out()).contains("not sent back");

      Files.createFile(folder.resolve("may-roll-back"));
      Cli.run("migrate", "rollback", config).succeeded();
      assertThat(Cli.run("migrate", "status", config).out()).doesNotContain("not sent");
    }
  }

  @Test
  void reportsCutoverCommandThatForcedFinishHasSkipped() throws Exception {
    try (EtcdCluster source = start("old");
        EtcdCluster destination = start("new")) {
      String config = "--config=" + writeSettings(source, destination);
      try (ChildProcess run =
          Cli.start(folder.resolve("run.log"), "migrate", "run", config, "--cutover-when-steady")) {
        await()
            .atMost(TIMEOUT)
            .until(run::output, log -> log.contains("the cutover command exited"));

        Cli.Outcome forced = Cli.run("migrate", "finish", "--force", config);

        assertThat(forced.exitCode()).as(forced.err()).isEqualTo(3);
        assertThat(forced.err()).containsOnlyOnce("the clients were not sent to the destination");
      }
    }
  }

  private Path writeSettings(EtcdCluster source, EtcdCluster destination) throws IOException {
    return Files.writeString(
        folder.resolve("migration.yaml"),
        """
        endpoints: %s
        to-endpoints: %s
        dir: %s
        to-running: true
        keep-rollback: true
        lease-grace: 1ms
        cutover-command: test -e may-cut-over
        rollback-command: test -e may-roll-back
        """
            .formatted(source.endpoints(), destination.endpoints(), folder.resolve("migration")));
  }

  private static void lock(EtcdCluster cluster) throws Exception {
    String lease = cluster.etcdctl("lease", "grant", "8").split(" ", 3)[1];
    cluster.etcdctl("put", "leader", "held", "--lease=" + lease);
  }

  private static void assertRefused(Cli.Outcome outcome, String harm) {
    assertThat(outcome.exitCode()).as(outcome.err()).isNotZero();
    assertThat(outcome.err()).containsPattern("--accept[ =]" + harm);
  }

  private EtcdCluster start(String name, String... flags) throws Exception {
    return EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name))
        .token(name)
        .flags("--bcrypt-cost=4")
        .flags(flags)
        .start();
  }

  private ChildProcess startRun(EtcdCluster source, EtcdCluster destination, String... more)
      throws IOException {
    return Cli.start(
        folder.resolve("run.log"),
        words(source, destination, "run --to-running --lease-grace=1ms", more));
  }

  private Cli.Outcome migrate(
      EtcdCluster source, EtcdCluster destination, String line, String... more) {
    return Cli.run(words(source, destination, line, more));
  }

  private String[] words(EtcdCluster source, EtcdCluster destination, String line, String... more) {
    return Cli.words(
        "migrate %s --endpoints=%s --to-endpoints=%s --dir=%s"
            .formatted(
                line,
                source.endpoints().get(0),
                destination.endpoints().get(0),
                folder.resolve("migration")),
        more);
  }
}
