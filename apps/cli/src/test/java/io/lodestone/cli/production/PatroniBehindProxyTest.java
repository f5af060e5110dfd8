package io.lodestone.cli.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.production.HaProxy;
import io.lodestone.testkit.production.PatroniNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Patroni logs in with a password, and is never restarted: only its load balancer is switched. */
@Tag("slow")
@EnabledIf("isInstalled")
final class PatroniBehindProxyTest {
  /** Patroni demotes itself before its lease of 20 s ends. */
  private static final Duration LONGER_THAN_TTL = Duration.ofSeconds(25);

  private static final String ROOT = "--user=root:secret";

  @TempDir Path folder;

  static boolean isInstalled() {
    return PatroniNode.isInstalled() && HaProxy.isInstalled();
  }

  /**
   * Since 3.5.28, etcd refuses a lease renewal with an old token. Patroni 3.0.2 then demotes itself
   * instead of logging in, so the guide says to pause it for each switch.
   */
  @ParameterizedTest
  @CsvSource({"3.5.16, false", "3.5, true"})
  void staysPrimaryThroughCutoverByLogAndRollback(String release, boolean pause) throws Exception {
    EtcdCluster.Plan plan = plan("new", release).flags("--experimental-enable-lease-checkpoint");
    try (EtcdCluster source = plan("old", release).start();
        HaProxy proxy = HaProxy.start(source.endpoints().get(0), plan.endpoints().get(0), folder);
        PatroniNode patroni = new PatroniNode("only", folder)) {
      enableAuthentication(source);
      patroni.startBehindProxy(proxy.endpoint(), "root", "secret");
      slowly().until(() -> patroni.log().contains("the leader with the lock"));
      Commands migrate = commands(source, plan, proxy);
      setPaused(patroni, pause);

      try (ChildProcess run =
          migrate.start(folder.resolve("run.log"), "migrate run", "--cutover-when-steady")) {
        slowly().until(() -> Files.exists(plan.dataDir("m1")));
        try (EtcdCluster destination = plan.startWithoutWaiting()) {
          slowly().untilAsserted(() -> assertThat(run.output()).contains("REVERSE_SYNC"));
          setPaused(patroni, false);
          assertStaysPrimary(patroni, destination);

          setPaused(patroni, pause);
          migrate.run("migrate rollback");
          setPaused(patroni, false);
          assertStaysPrimary(patroni, source);
        }
      }
    }
  }

  private EtcdCluster.Plan plan(String name, String release) {
    return EtcdCluster.of(EtcdRelease.of(release), folder.resolve(name))
        .token(name)
        .flags("--bcrypt-cost=4");
  }

  /** Each request logs in and writes, so Patroni's token gets an index that no new cluster has. */
  private static void enableAuthentication(EtcdCluster source) throws Exception {
    source.etcdctl("user", "add", "root:secret");
    source.etcdctl("user", "grant-role", "root", "root");
    source.etcdctl("auth", "enable");
    for (int write = 0; write < 100; write++) {
      source.etcdctl(ROOT, "put", "history", "of the source");
    }
  }

  private Commands commands(EtcdCluster source, EtcdCluster.Plan plan, HaProxy proxy) {
    return Commands.with(
        "--endpoints=" + source.endpoints().get(0),
        ROOT,
        "--to-endpoints=" + plan.endpoints().get(0),
        "--by-log",
        "--to-initial-cluster=m1=" + plan.peerUrls().get("m1"),
        "--to-initial-cluster-token=" + plan.token(),
        "--to-data-dir=" + plan.dataDir("m1").getParent(),
        "--dir=" + folder.resolve("migration"),
        "--keep-rollback",
        "--lease-grace=1s",
        "--cutover-command=" + switchDuringRenewal(source, proxy),
        "--rollback-command=" + proxy.switchBackCommand());
  }

  /** Lets Patroni renew at the fenced source, and then switches while a renewal is under way. */
  private static String switchDuringRenewal(EtcdCluster source, HaProxy proxy) {
    return "trap 'kill -CONT %1$s' EXIT; sleep 2; kill -STOP %1$s && sleep 1.5 && %2$s"
        .formatted(source.member(0).pid(), proxy.switchCommand());
  }

  private static void setPaused(PatroniNode patroni, boolean paused) {
    // The request can fail while Patroni reconnects to etcd.
    slowly().ignoreException(IOException.class).untilAsserted(() -> patroni.setPaused(paused));
    slowly().until(() -> patroni.isPaused() == paused);
  }

  private static void assertStaysPrimary(PatroniNode patroni, EtcdCluster live) throws Exception {
    Throwable failure =
        catchThrowable(
            () ->
                slowly()
                    .during(LONGER_THAN_TTL)
                    .failFast(() -> !isPrimary(patroni))
                    .until(() -> true));
    assertThat(failure).as(patroni.log()).isNull();
    assertThat(patroni.log()).doesNotContainIgnoringCase("demot");
    assertThat(live.etcdctl(ROOT, "get", PatroniNode.LEADER_KEY)).contains("only");
  }

  private static boolean isPrimary(PatroniNode node) throws IOException, InterruptedException {
    return node.sql("select pg_is_in_recovery()").equals("f");
  }

  private static ConditionFactory slowly() {
    return await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(500));
  }
}
