package io.lodestone.cli.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.ObjectArrays;
import io.lodestone.api.LeaseId;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.production.Applications;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores stock etcd to a point before a lock changed its holder, with default options. */
@NullMarked
@Tag("slow")
final class EarlierPointLocksTest {
  private static final Duration TTL = Duration.ofSeconds(20);
  private static final Duration CONTENDER_TTL = Duration.ofSeconds(30);
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir Path folder;
  private EtcdCluster.Plan plan;
  private EtcdCluster etcd;
  private Commands backup;
  private ChildProcess agent;

  @BeforeEach
  void start() throws Exception {
    plan = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"));
    etcd = plan.start();
    backup = Commands.with("--repository=" + folder.resolve("repository"));
    agent =
        backup.start(
            folder.resolve("agent.log"), "backup run", "--endpoints=" + etcd.endpoints().get(0));
    long unused = markAndBackUp();
  }

  @AfterEach
  void stop() {
    agent.kill();
    etcd.close();
  }

  @Test
  @Tag("ci")
  void keepsOneHolderOfContendedLock() throws Exception {
    String lock = Applications.PREFIX + "lock";
    etcd.etcdctl("put", lock, "", "--lease=" + grant(TTL));
    try (Applications applications = new Applications(etcd.channel(0), CONTENDER_TTL)) {
      applications.start();
      applications.setWriting(false);
      await().atMost(PATIENCE).until(() -> backedUpLeases(CONTENDER_TTL) >= 2);
      long point = markAndBackUp();
      etcd.etcdctl("del", lock);
      await().atMost(PATIENCE).until(() -> createRevision(lock) > point);
      long end = markAndBackUp();

      restore(point, "--bump-revision=1000");

      await().atMost(PATIENCE).until(() -> createRevision(lock) > end);
      applications.verify(PATIENCE);
    }
  }

  @Test
  @Tag("ci")
  void keepsMutexFromOthersUntilItsHolderHasNoticed() throws Exception {
    String keptLease = grant(Duration.ofMinutes(10));
    etcd.etcdctl("put", "service", "up", "--lease=" + keptLease);
    String holder = grant(TTL);
    long point = markAndBackUp();
    etcd.etcdctl("lease", "keep-alive", "--once", holder);
    etcd.etcdctl("put", "mutex/" + holder, "", "--lease=" + holder);
    long unused = markAndBackUp();
    agent.kill();
    assertThat(backup.run("restore plan", "--at=" + point).out())
        .contains("mutex/" + holder, "acquired");

    Instant started = restore(point);

    assertThat(etcd.etcdctl("lease", "list")).contains(keptLease).doesNotContain(holder);
    assertThat(etcd.etcdctl("lock", "mutex", "echo", "entered")).contains("entered");
    assertThat(Duration.between(started, Instant.now())).isGreaterThan(TTL);
    assertThat(etcd.etcdctl("get", "service")).contains("up");
  }

  /** The operator restores into an empty cluster in this way too. */
  @Test
  void endsLeasesInRunningClusterThatIsLoadedThroughItsApi() throws Exception {
    String former = grant(Duration.ofMinutes(10));
    etcd.etcdctl("put", "leader", "former", "--lease=" + former);
    long point = markAndBackUp();
    String present = grant(Duration.ofMinutes(10));
    etcd.etcdctl("put", "leader", "present", "--lease=" + present);
    etcd.etcdctl("put", "lock", "taken", "--lease=" + present);
    long unused = markAndBackUp();

    try (EtcdCluster empty = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("new")).start()) {
      backup.run(
          "migrate cold",
          "--at=" + point,
          "--dir=" + folder.resolve("cold"),
          "--endpoints=" + empty.endpoints().get(0));

      assertThat(empty.etcdctl("lease", "list")).doesNotContain(former, present);
      assertThat(empty.etcdctl("get", "--prefix", "l")).contains("present", "taken");
    }
  }

  /** Returns a time before etcd started again. */
  private Instant restore(long point, String... options) throws Exception {
    agent.kill();
    etcd.member(0).kill();
    DurableFiles.deleteTree(plan.dataDir("m1"));
    backup
        .and(List.of(options))
        .run("restore", "--at=" + point, "--data-dir=" + folder.resolve("etcd"));
    Instant started = Instant.now();
    etcd.member(0).start();
    etcd.awaitReady();
    return started;
  }

  /** An agent polls leases, so it records them a moment after their keys. */
  private int backedUpLeases(Duration ttl) throws Exception {
    Set<LeaseId> leases = new HashSet<>();
    RestoreSource repository = RestoreSource.repository(folder.resolve("repository").toString());
    try (RevisionStream state = Restore.from(repository).openForNewCluster()) {
      for (StreamItem item = state.next(); !(item instanceof End); item = state.next()) {
        if (item instanceof LeaseState lease && lease.grantedTtlSeconds() == ttl.toSeconds()) {
          leases.add(lease.id());
        }
      }
    }
    return leases.size();
  }

  private String grant(Duration ttl) throws Exception {
    return etcd.etcdctl("lease", "grant", Long.toString(ttl.toSeconds())).split(" ", -1)[1];
  }

  private long createRevision(String key) throws Exception {
    return json("get", key).at("/kvs/0/create_revision").asLong();
  }

  private long markAndBackUp() throws Exception {
    long revision = json("put", "mark", "").at("/header/revision").asLong();
    backup.awaitBackupOf(revision);
    return revision;
  }

  private JsonNode json(String... words) throws Exception {
    return new ObjectMapper()
        .readTree(etcd.etcdctl(ObjectArrays.concat("--write-out=json", words)));
  }
}
