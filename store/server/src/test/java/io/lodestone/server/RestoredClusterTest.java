package io.lodestone.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.LodestoneException;
import io.lodestone.ports.CloseStack;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.server.cluster.MembersFile;
import io.lodestone.server.config.StoreConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Only stores with the same restored data form a cluster, and no old member joins them. */
@NullMarked
@Tag("slow")
@Timeout(240)
final class RestoredClusterTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String OTHER_DATA = "began with other data";

  private final CloseStack running = new CloseStack();
  private final List<Integer> ports = FreePorts.take(6);
  private final Path folder;

  RestoredClusterTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
  }

  @AfterEach
  void stopMembers() {
    running.close();
  }

  @Test
  void refusesMemberWithOtherDataUntilItIsRestoredAgain() throws Exception {
    Path right = source("right");
    restore(right, 0, 1);
    restore(source("wrong"), 2);
    start(0);
    start(1);
    awaitValue(0, "right");

    assertThatThrownBy(() -> start(2))
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining(OTHER_DATA);

    restore(right, 2);
    start(2);
    awaitValue(2, "right");
  }

  @Test
  void refusesMemberThatWasNotRestored() throws Exception {
    restore(source("right"), 0);
    start(0);

    assertThatThrownBy(() -> start(1)).hasMessageContaining(OTHER_DATA);
  }

  @Test
  void stopsMemberWithOtherDataThatMissedTheOthersAtItsFirstStart() throws Exception {
    restore(source("right"), 0, 1);
    restore(source("wrong"), 2);
    start(2).close();
    start(0);
    start(1);

    assertThat(start(2).ended())
        .failsWithin(TIMEOUT)
        .withThrowableThat()
        .withMessageContaining(OTHER_DATA);
    awaitValue(0, "right");
  }

  @Test
  void keepsOldMemberOutWithUnchangedFlags() throws Exception {
    List<StoreServer> old = List.of(start(0), start(1), start(2));
    await().atMost(TIMEOUT).ignoreExceptions().until(() -> ctl(2).run("put", "key", "old") != null);
    old.forEach(StoreServer::close);
    restore(source("restored"), 0, 1);
    StoreServer first = start(0);
    start(1);
    awaitValue(0, "restored");

    start(2);
    first.close();
    start(0);

    awaitValue(0, "restored");
    assertThat(clusterId(dataDir(2))).isNotEqualTo(clusterId(dataDir(0)));
    assertThatThrownBy(() -> ctl(2).with("--command-timeout=3s").run("get", "key"))
        .isInstanceOf(IOException.class);
  }

  /** It may grow, and the members of the old cluster could then reach it. */
  @Test
  void givesLoneMemberNewClusterIdAtEachRestore() throws Exception {
    Path source = source("value");

    long first = restoreAndStartAlone(source);
    long second = restoreAndStartAlone(source);

    assertThat(List.of(clusterId(source), first, second)).doesNotHaveDuplicates();
  }

  private long restoreAndStartAlone(Path source) throws Exception {
    restore(source, 0);
    EmbeddedStore.builder().dataDir(dataDir(0)).start().close();
    long id = clusterId(dataDir(0));
    EmbeddedStore.builder().dataDir(dataDir(0)).start().close();
    assertThat(clusterId(dataDir(0))).isEqualTo(id);
    return id;
  }

  /** Returns the directory of a stopped store with one key. All of them have the same revision. */
  private Path source(String value) throws Exception {
    Path directory = folder.resolve(value);
    try (EmbeddedStore store = EmbeddedStore.builder().dataDir(directory).start()) {
      new Etcdctl(EtcdRelease.of("3.5"), store).run("put", "key", value);
    }
    return directory;
  }

  private void restore(Path source, int... members) throws Exception {
    for (int member : members) {
      DurableFiles.deleteTree(dataDir(member));
      try (RevisionStream stream = new DataDirectorySource(source).openAtBase(Reason.INITIAL);
          DataDirectorySink sink =
              new DataDirectorySink(dataDir(member), StoreImportOptions.EXACT)) {
        for (StreamItem item = stream.next();
            !(item instanceof StreamItem.End);
            item = stream.next()) {
          sink.accept(item);
        }
        sink.commit();
      }
    }
  }

  private StoreServer start(int member) throws IOException {
    String all =
        IntStream.range(0, 3)
            .mapToObj(each -> "m" + each + "=" + url(3 + each))
            .collect(Collectors.joining(","));
    List<String> flags =
        List.of(
            "--name=m" + member,
            "--data-dir=" + dataDir(member),
            "--listen-client-urls=" + url(member),
            "--advertise-client-urls=" + url(member),
            "--listen-peer-urls=" + url(3 + member),
            "--initial-advertise-peer-urls=" + url(3 + member),
            "--initial-cluster=" + all);
    return running.add(StoreServer.start(StoreConfig.read(flags, Map.of())));
  }

  private void awaitValue(int member, String value) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> assertThat(ctl(member).run("get", "key")).contains(value));
  }

  private static long clusterId(Path dataDir) throws IOException {
    return new MembersFile(new DataDirectory(dataDir).members()).read().orElseThrow().clusterId();
  }

  private Etcdctl ctl(int member) throws Exception {
    return new Etcdctl(EtcdRelease.of("3.5"), url(member), List.of());
  }

  private Path dataDir(int member) {
    return folder.resolve("m" + member);
  }

  private String url(int port) {
    return "http://127.0.0.1:" + ports.get(port);
  }
}
