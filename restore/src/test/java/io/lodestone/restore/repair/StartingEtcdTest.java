package io.lodestone.restore.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.ClusterId;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.InstallationFinder;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
final class StartingEtcdTest {
  private static final String MEMBERS = "m1=http://192.0.2.1:2380,m2=http://192.0.2.2:2380";

  @TempDir Path root;
  private final Map<String, String> variables = new HashMap<>(Map.of("ETCD_DATA_DIR", "/data"));

  private StartingEtcd etcd() throws Exception {
    Machine machine = new Machine(root, "host", Optional.empty());
    InstallationFinder finder = new InstallationFinder(machine);
    return new StartingEtcd(machine, finder, finder.inContainer(variables));
  }

  private Path createSnapDirectory() throws IOException {
    return Files.createDirectories(root.resolve("data/member/snap"));
  }

  @Test
  void joinsOnlyAsFounderOfThatClusterOrInStateExisting() throws Exception {
    ClusterSpec cluster = InitialCluster.parse(MEMBERS);
    long founder = cluster.memberId(cluster.members().get(0));
    assertThat(etcd().initialCluster()).isEmpty();

    variables.put("ETCD_INITIAL_CLUSTER", MEMBERS);
    assertThat(etcd().wouldJoin(cluster.clusterId(), founder)).isTrue();
    assertThat(etcd().wouldJoin(cluster.clusterId(), 7)).isFalse();
    assertThat(etcd().wouldJoin(new ClusterId(7), founder)).isFalse();

    variables.put("ETCD_INITIAL_CLUSTER_STATE", "existing");
    assertThat(etcd().wouldJoin(new ClusterId(7), 7)).isTrue();
  }

  @Test
  void stampsLastChangeOfSnapDirectory() throws Exception {
    assertThat(etcd().openedStamp()).isZero();
    Files.setLastModifiedTime(createSnapDirectory(), FileTime.fromMillis(5000));
    assertThat(etcd().openedStamp()).isEqualTo(5000);
  }

  @Test
  void needsRoomForSecondDatabase() throws Exception {
    etcd().requireRoom();
    try (RandomAccessFile sparse =
        new RandomAccessFile(createSnapDirectory().resolve("db").toFile(), "rw")) {
      sparse.setLength(root.toFile().getTotalSpace());
    }
    assertThatThrownBy(etcd()::requireRoom).hasMessageStartingWith("the volume of /data has");
  }

  @Test
  void needsRoomOnVolumeOfLog() throws Exception {
    Path withoutFreeSpace = Path.of("/proc");
    Files.createSymbolicLink(root.resolve("wal"), withoutFreeSpace);
    variables.put("ETCD_WAL_DIR", "/wal");
    assertThatThrownBy(etcd()::requireRoom).hasMessageStartingWith("the volume of /wal has");
  }

  @Test
  void salvagesNothingFromGarbage() throws Exception {
    Files.writeString(createSnapDirectory().resolve("db"), "garbage");
    assertThat(etcd().salvage(Optional.empty(), root.resolve("salvaged.db"))).isEmpty();
  }
}
