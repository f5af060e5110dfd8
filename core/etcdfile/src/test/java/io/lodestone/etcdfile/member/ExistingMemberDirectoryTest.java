package io.lodestone.etcdfile.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.etcdfile.wal.EtcdStartBlocker;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Data directories that exist before they are written, as the root of a volume does: it can be
 * neither renamed nor deleted.
 */
@Tag("slow")
final class ExistingMemberDirectoryTest {
  private static final int KEYS = 5;

  @TempDir static Path source;
  @TempDir Path folder;

  private static Path snapshot() {
    return source.resolve("snapshot.db");
  }

  @BeforeAll
  static void takeASnapshot() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.of(EtcdRelease.of("3.5"), source).start()) {
      for (int i = 1; i <= KEYS; i++) {
        cluster.etcdctl("put", "city/" + i, "value " + i);
      }
      cluster.etcdctl("snapshot", "save", snapshot().toString());
    }
  }

  @ParameterizedTest
  @MethodSource("io.lodestone.sandbox.EtcdRelease#testedMinors")
  void aDirectoryWithLostAndFoundIsFilledWhereItIs(String minor) throws Exception {
    EtcdCluster.Plan plan = EtcdCluster.of(EtcdRelease.of(minor), folder).members(2);
    Path first = emptyVolume(plan.dataDir("m1"));
    Path second = Files.createDirectory(plan.dataDir("m2"));
    List<Object> before = List.of(identity(first), identity(second));
    try (MemberDirectorySink sink = open(plan, Map.of())) {
      pour(sink);
      assertThat(first.resolve("member/snap")).as("before the commit").doesNotExist();
      sink.commit();
    }
    assertThat(List.of(identity(first), identity(second))).isEqualTo(before);
    assertThat(names(first)).containsExactly("lost+found", "member");
    assertThat(names(second)).containsExactly("member");
    assertServes(plan);
  }

  @ParameterizedTest
  @MethodSource("io.lodestone.sandbox.EtcdRelease#testedMinors")
  void etcdDoesNotStartOnWhatAKilledRunHasLeftAndTheNextRunFillsIt(String minor) throws Exception {
    EtcdCluster.Plan plan = EtcdCluster.of(EtcdRelease.of(minor), folder.resolve("killed"));
    EtcdCluster.Plan other = EtcdCluster.of(EtcdRelease.of(minor), folder);
    Files.createDirectories(plan.dataDir("m1").getParent());
    emptyVolume(other.dataDir("m1"));
    try (MemberDirectorySink sink = open(other, Map.of())) {
      pour(sink);
      ProgramRunner.run(List.of("cp", "-a", other.dataDir("m1") + "", plan.dataDir("m1") + ""));
    }
    assertThat(names(other.dataDir("m1"))).as("after a failure").containsExactly("lost+found");

    letItBeOfAnotherProcess(plan.dataDir("m1"));
    assertThatThrownBy(plan::start).isInstanceOf(IOException.class).hasMessageContaining("WAL");
    restore(plan, Map.of());
    assertServes(plan);

    new EtcdStartBlocker(plan.dataDir("m1").resolve("member/wal"))
        .place(); // as a moment before its end
    assertThatThrownBy(plan::start).isInstanceOf(IOException.class);
    restore(plan, Map.of());
    assertServes(plan);
    assertThatThrownBy(() -> open(plan, Map.of()))
        .as("nobody's data are replaced")
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining("already exists and is not empty");
  }

  @Test
  void aMemberMayHaveItsLogOnAnotherDisk() throws Exception {
    Path log = emptyVolume(folder.resolve("log"));
    EtcdCluster.Plan plan =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder).flags("--wal-dir", log.toString());
    restore(plan, Map.of("m1", log));
    assertThat(plan.dataDir("m1").resolve("member/wal")).doesNotExist();
    assertServes(plan);
    assertThatThrownBy(() -> open(plan, Map.of("m1", log))).hasMessageContaining("already exists");

    ProgramRunner.run(List.of("rm", "-r", plan.dataDir("m1").toString()));
    assertThatThrownBy(() -> open(plan, Map.of("m1", log)))
        .as("the log of a member whose data are lost")
        .hasMessageContaining(log + " already exists");
    assertThat(plan.dataDir("m1")).doesNotExist();
  }

  private static Path emptyVolume(Path directory) throws IOException {
    Files.createDirectories(directory.resolve("lost+found"));
    return directory;
  }

  private static Object identity(Path directory) throws IOException {
    return Files.getAttribute(directory, "unix:ino");
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
    }
  }

  /** A process never touches what bears its own mark. */
  private static void letItBeOfAnotherProcess(Path dataDir) throws IOException {
    for (String name : names(dataDir)) {
      if (name.startsWith("lodestone.partial-")) {
        Files.move(dataDir.resolve(name), dataDir.resolve("lodestone.partial-0-1"));
      }
    }
  }

  private static MemberDirectorySink open(EtcdCluster.Plan plan, Map<String, Path> walDirs)
      throws IOException {
    Map<String, Path> dataDirs = new java.util.TreeMap<>();
    plan.peerUrls().keySet().forEach(name -> dataDirs.put(name, plan.dataDir(name)));
    List<MemberSpec> members =
        plan.peerUrls().entrySet().stream()
            .map(member -> new MemberSpec(member.getKey(), List.of(member.getValue())))
            .toList();
    return new MemberDirectorySink(
        new ClusterSpec(plan.token(), members), dataDirs, walDirs, StoreImportOptions.EXACT);
  }

  private static void restore(EtcdCluster.Plan plan, Map<String, Path> walDirs) throws Exception {
    try (MemberDirectorySink sink = open(plan, walDirs)) {
      pour(sink);
      sink.commit();
    }
  }

  private static void pour(MemberDirectorySink sink) throws Exception {
    try (RevisionStream stream = new SnapshotFileSource(snapshot()).openAtBase(Reason.INITIAL)) {
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        sink.accept(item);
      }
    }
  }

  private static void assertServes(EtcdCluster.Plan plan) throws Exception {
    try (EtcdCluster cluster = plan.start()) {
      assertThat(cluster.etcdctl("get", "--prefix", "city/", "--keys-only").split("\\s+"))
          .hasSize(KEYS);
    }
  }
}
