package io.lodestone.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.lodestone.api.LodestoneException;
import io.lodestone.ports.CloseStack;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.server.peer.CorruptionCheck;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.slf4j.LoggerFactory;

/** A member whose stored data were changed behind its back. */
@Tag("slow")
@Timeout(300)
final class CorruptionTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @TempDir Path folder;

  private EmbeddedCluster cluster(String... flags) throws Exception {
    EmbeddedCluster cluster = EmbeddedCluster.of(3).folder(folder).flags(flags).start();
    eventually(
        () -> assertThat(ctl(cluster, "m1").run("put", "key", "the original")).contains("OK"));
    for (String name : cluster.names()) {
      eventually(
          () ->
              assertThat(ctl(cluster, name).run("get", "--consistency=s", "key"))
                  .contains("the original"));
    }
    return cluster;
  }

  /** A member that was just started refuses at first. */
  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(assertion);
  }

  private static Etcdctl ctl(EmbeddedCluster cluster, String name) throws Exception {
    return new Etcdctl(EtcdRelease.of("3.5"), cluster.member(name));
  }

  /** Changes one letter of the value. */
  private void damage(String name) throws RocksDBException {
    String data = new DataDirectory(folder.resolve(name)).engine().toString();
    List<ColumnFamilyDescriptor> families = new ArrayList<>();
    try (Options options = new Options()) {
      RocksDB.listColumnFamilies(options, data)
          .forEach(family -> families.add(new ColumnFamilyDescriptor(family)));
    }
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    int changed = 0;
    try (RocksDB rocks = RocksDB.open(data, families, handles)) {
      for (ColumnFamilyHandle handle : handles) {
        try (RocksIterator row = rocks.newIterator(handle)) {
          for (row.seekToFirst(); row.isValid(); row.next()) {
            String value = new String(row.value(), StandardCharsets.ISO_8859_1);
            if (value.contains("the original")) {
              String other = value.replace("the original", "the Original");
              rocks.put(handle, row.key(), other.getBytes(StandardCharsets.ISO_8859_1));
              changed++;
            }
          }
        }
      }
      handles.forEach(ColumnFamilyHandle::close);
    }
    assertThat(changed).isPositive();
  }

  private static String id(EmbeddedCluster cluster, String name) throws Exception {
    String list = ctl(cluster, "m1").run("member", "list");
    return list.lines()
        .filter(line -> line.contains(" " + name + ","))
        .map(line -> line.substring(0, line.indexOf(',')))
        .findFirst()
        .orElseThrow();
  }

  /** A cluster that was lost begins anew, member by member, while one of the old is still there. */
  @Test
  void aMemberOfAnotherClusterSaysNothing() throws Exception {
    List<Integer> ports = FreePorts.take(6);
    List<EmbeddedStore> running = new ArrayList<>();
    try (CloseStack closeables = new CloseStack()) {
      for (int member = 0; member < 3; member++) {
        running.add(closeables.add(member("old", member, ports)));
      }
      for (int i = 0; i < 10; i++) {
        String key = "k" + i;
        eventually(
            () ->
                assertThat(new Etcdctl(EtcdRelease.of("3.5"), running.get(0)).run("put", key, "v"))
                    .contains("OK"));
      }
      for (int member = 0; member < 2; member++) {
        running.get(member).close();
        running.set(member, closeables.add(member("new", member, ports)));
      }
      Etcdctl ctl = new Etcdctl(EtcdRelease.of("3.5"), running.get(0));
      eventually(() -> assertThat(ctl.run("get", "k1")).isEmpty());
      awaitCheckBesideAStranger();
      assertThat(ctl.run("alarm", "list")).isEmpty();
    }
  }

  /**
   * From here on only the new cluster has a leader, which checks; an alarm comes before the end.
   */
  private static void awaitCheckBesideAStranger() {
    Logger log = (Logger) LoggerFactory.getLogger(CorruptionCheck.class);
    Level before = log.getLevel();
    ListAppender<ILoggingEvent> events = new ListAppender<>();
    events.list = new CopyOnWriteArrayList<>();
    events.start();
    log.setLevel(Level.INFO);
    log.addAppender(events);
    try {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(events.list)
                      .extracting(ILoggingEvent::getMessage)
                      .containsSubsequence(
                          "not compared: a member of another cluster is at this member's address",
                          "finished peer corruption check"));
    } finally {
      log.detachAppender(events);
      log.setLevel(before);
    }
  }

  private EmbeddedStore member(String cluster, int member, List<Integer> ports) throws Exception {
    String url = "http://127.0.0.1:";
    return EmbeddedStore.builder()
        .dataDir(folder.resolve(cluster + member))
        .port(ports.get(member))
        .flags(
            "--name=m" + member,
            "--initial-cluster-token=" + cluster,
            "--listen-peer-urls=" + url + ports.get(3 + member),
            "--initial-advertise-peer-urls=" + url + ports.get(3 + member),
            String.format(
                Locale.ROOT,
                "--initial-cluster=m0=%s%d,m1=%s%d,m2=%s%d",
                url,
                ports.get(3),
                url,
                ports.get(4),
                url,
                ports.get(5)),
            "--experimental-initial-corrupt-check",
            "--experimental-corrupt-check-time=1s")
        .start();
  }

  @Test
  void theLeaderFindsTheMemberThatDiffersAndStopsTheCluster() throws Exception {
    try (EmbeddedCluster cluster = cluster("--experimental-corrupt-check-time=1s")) {
      assertThat(ctl(cluster, "m1").run("alarm", "list")).doesNotContain("CORRUPT");
      String wrong = Long.toUnsignedString(Long.parseUnsignedLong(id(cluster, "m2"), 16));
      cluster.stop("m2");
      damage("m2");
      cluster.start("m2");
      eventually(
          () ->
              assertThat(ctl(cluster, "m1").run("alarm", "list"))
                  .contains("memberID:" + wrong + " alarm:CORRUPT"));
      assertThatThrownBy(() -> ctl(cluster, "m3").run("put", "key", "more"))
          .hasMessageContaining("etcdserver: corrupt cluster");
    }
  }

  @Test
  void aMemberThatDiffersDoesNotStart() throws Exception {
    try (EmbeddedCluster cluster = cluster("--experimental-initial-corrupt-check")) {
      String own = id(cluster, "m2");
      cluster.stop("m2");
      damage("m2");
      assertThatThrownBy(() -> cluster.start("m2"))
          .isInstanceOf(LodestoneException.class)
          .hasMessageContaining(own + " found data inconsistency with peers");
      cluster.stop("m3");
      cluster.start("m3");
      eventually(() -> assertThat(ctl(cluster, "m3").run("put", "key", "more")).contains("OK"));
    }
  }

  @Test
  void whatTheMembersHadWhenTheyWereCompactedIsComparedToo() throws Exception {
    try (EmbeddedCluster cluster =
        cluster(
            "--experimental-compact-hash-check-enabled",
            "--experimental-compact-hash-check-time=1s")) {
      String wrong = Long.toUnsignedString(Long.parseUnsignedLong(id(cluster, "m3"), 16));
      cluster.stop("m3");
      damage("m3");
      cluster.start("m3");
      eventually(
          () -> {
            String put = ctl(cluster, "m3").run("put", "other", "value", "-w", "json");
            String revision = put.replaceAll("(?s).*\"revision\":(\\d+).*", "$1");
            assertThat(ctl(cluster, "m1").run("compact", revision)).contains("compacted");
          });
      eventually(
          () ->
              assertThat(ctl(cluster, "m1").run("alarm", "list"))
                  .contains("memberID:" + wrong + " alarm:CORRUPT"));
    }
  }
}
