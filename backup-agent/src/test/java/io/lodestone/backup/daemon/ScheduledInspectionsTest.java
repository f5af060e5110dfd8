package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.inspect.InspectionFinding.Kind;
import io.lodestone.inspect.InspectionFinding.Verdict;
import io.lodestone.inspect.InspectionHistory;
import io.lodestone.inspect.InspectionRun;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Agents that inspect stock etcd every second. */
@Tag("slow")
@Timeout(120)
final class ScheduledInspectionsTest {
  private static final String EVERY_SECOND = "'* * * * * ?'";
  private static final String INSPECT = "schedules: {inspect: " + EVERY_SECOND + "}";

  @TempDir Path folder;

  private EtcdCluster start(int members) throws Exception {
    return EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"))
        .members(members)
        .flags("--bcrypt-cost=4")
        .start();
  }

  /** The settings of a cluster whose repository has the same name. */
  private String cluster(String name, String source, String more) {
    return "  %s: {source: {%s, command-timeout: 1s}, repository: %s, %s}"
        .formatted(name, source, folder.resolve(name), more);
  }

  private static String endpoints(EtcdCluster source) {
    return "endpoints: " + source.endpoints();
  }

  private static String series(String name, String cluster) {
    return "lodestone_agent_inspection_" + name + "{cluster=\"" + cluster + "\"}";
  }

  private static String findings(String cluster, String inspection, String kind, String verdict) {
    return "lodestone_agent_inspection_findings{cluster=\"%s\",inspection=\"%s\",kind=\"%s\",verdict=\"%s\"}"
        .formatted(cluster, inspection, kind, verdict);
  }

  private Repository open(String name) throws IOException {
    return Repository.open(ObjectStores.open(folder.resolve(name).toString()));
  }

  /** Waits for a stored run that is {@code wanted}. The cluster must have a lineage. */
  private InspectionRun awaitStored(String name, Predicate<InspectionRun> wanted)
      throws IOException {
    try (Repository repository = open(name)) {
      InspectionHistory history = new InspectionHistory(repository);
      return await()
          .atMost(Duration.ofSeconds(40))
          .until(
              () -> history.newest(repository.lineages().get(0), 1),
              (List<InspectionRun> runs) -> runs.stream().anyMatch(wanted))
          .get(0);
    }
  }

  private static Predicate<InspectionRun> has(Kind kind) {
    return run -> run.entries().stream().anyMatch(entry -> entry.finding().kind() == kind);
  }

  @Test
  void backsUpButExpiresNothingWithUnsafeRetentionRule() throws Exception {
    String others =
        "keep: [1 base, monthly for 12m], schedules: {expire: %s}".formatted(EVERY_SECOND);
    String labels = "{cluster=\"prod\",task=\"expire\"}";
    try (EtcdCluster source = start(1);
        RunningDaemon agent =
            new RunningDaemon(
                folder, "agent", "clusters:", cluster("prod", endpoints(source), others))) {
      agent.awaitDurable("prod", 1);
      source.etcdctl("put", "key", "value");

      agent.awaitDurable("prod", 2);
      agent.awaitMetric("lodestone_agent_task_failures_total" + labels, 3);
      assertThat(agent.metric("lodestone_agent_task_success_timestamp_seconds" + labels).orElse(0))
          .isZero();
    }
  }

  @Test
  void findingsReachMetricsAndRepositoryAsTheSettingsSay() throws Exception {
    String others =
        "keep: any point for 1 h, copy-to: %s, schedules: {inspect: %2$s, expire: %2$s, copy: %2$s}"
            .formatted(folder.resolve("copy"), EVERY_SECOND);
    try (EtcdCluster source = start(3);
        RunningDaemon agent =
            new RunningDaemon(
                folder,
                "agent",
                "clusters:",
                cluster("prod", endpoints(source), others),
                cluster(
                    "never",
                    endpoints(source),
                    "hash-interval: never, quota-bytes: 1 KiB, " + INSPECT),
                cluster("large", endpoints(source), "hash-max-size: 1 KiB, " + INSPECT))) {
      agent.awaitMetric(findings("prod", "consistency", "members_equal", "fine"), 2);
      assertThat(agent.metric(series("differing_members", "prod"))).hasValue(0);
      assertThat(agent.metric(series("problems", "prod"))).hasValue(0);
      assertThat(awaitStored("prod", has(Kind.MEMBERS_EQUAL)).count(Verdict.PROBLEM)).isZero();

      agent.awaitMetric(findings("large", "consistency", "other", "fine"), 1);
      assertThat(agent.metric(series("differing_members", "large"))).isEmpty();

      agent.awaitDurable("never", 1);
      double now = System.currentTimeMillis() / 1000.0;
      agent.awaitMetric(series("timestamp_seconds", "never"), now + 1);
      assertThat(agent.metric(findings("never", "alarms", "near_quota", "warning"))).hasValue(3);
      assertThat(awaitStored("never", run -> true).entries())
          .noneMatch(entry -> entry.inspection().equals("consistency"));

      for (String task : List.of("inspect", "expire", "copy")) {
        agent.awaitMetric(
            "lodestone_agent_task_success_timestamp_seconds{cluster=\"prod\",task=\""
                + task
                + "\"}",
            now);
      }
    }
    for (String name : List.of("prod", "copy")) {
      try (Repository repository = open(name)) {
        assertThat(RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE).problems())
            .isEmpty();
        assertThat(RepositoryDescriber.describe(repository).lineages().get(0).ranges()).hasSize(1);
      }
    }
  }

  @Test
  void aLostQuorumIsReportedAlsoByAnAgentThatCannotWrite() throws Exception {
    String noQuorum = findings("prod", "health", "no_quorum", "problem");
    try (EtcdCluster source = start(2)) {
      String[] settings = {
        "clusters:", cluster("prod", endpoints(source), "hash-interval: never, " + INSPECT)
      };
      try (RunningDaemon writer = new RunningDaemon(folder, "writer", settings)) {
        writer.awaitDurable("prod", 1);
        source.member(1).kill();
        try (RunningDaemon late = new RunningDaemon(folder, "late", settings)) {
          assertThat(late.metric(series("due_timestamp_seconds", "prod"))).isPresent();

          writer.awaitMetric(noQuorum, 1);
          late.awaitMetric(noQuorum, 1);

          assertThat(late.metric("lodestone_agent_state{cluster=\"prod\",state=\"writing\"}"))
              .hasValue(0);
          assertThat(awaitStored("prod", has(Kind.NO_QUORUM))).matches(has(Kind.UNREACHABLE));
        }
      }
    }
  }

  @Test
  void aTenantIsNotToldOfWhatItMayNotDo() throws Exception {
    Path password = Files.writeString(folder.resolve("password"), "secret");
    try (EtcdCluster source = start(1)) {
      source.etcdctl("user", "add", "root:secret");
      source.etcdctl("user", "grant-role", "root", "root");
      source.etcdctl("user", "add", "tenant:secret");
      source.etcdctl("role", "add", "tenant");
      source.etcdctl("role", "grant-permission", "tenant", "read", "/tenant/", "--prefix");
      source.etcdctl("user", "grant-role", "tenant", "tenant");
      source.etcdctl("auth", "enable");
      String login = endpoints(source) + ", user: tenant, password-file: " + password;
      try (RunningDaemon agent =
          new RunningDaemon(
              folder,
              "agent",
              "clusters:",
              cluster("own", login, "prefix: /tenant/, " + INSPECT),
              cluster("foreign", login, "prefix: /other/, " + INSPECT))) {
        agent.awaitDurable("own", 1);

        InspectionRun run = awaitStored("own", any -> any.count(Verdict.PROBLEM) == 0);

        assertThat(run.entries())
            .anyMatch(entry -> entry.finding().seen().equals("serves linearizable reads"))
            .noneMatch(entry -> entry.inspection().equals("consistency"));
        agent.awaitMetric(findings("foreign", "health", "permission_denied", "problem"), 1);
      }
    }
  }
}
