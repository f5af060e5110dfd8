package io.lodestone.restore.swap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.lodestone.restore.machine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VolumesTest {
  @TempDir Path root;
  private Volumes volumes;

  @BeforeEach
  void mount() throws IOException {
    volumes = new Volumes(new Machine(root, "host", Optional.empty()));
    write(
        "proc/self/mountinfo",
        "1 0 8:1 / / rw - ext4 /dev/a rw\n2 1 8:2 / /my\\040data rw - ext4 /dev/b rw\n");
  }

  private void write(String path, String text) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    Files.writeString(root.resolve(path), text);
  }

  @Test
  void refusesVolumeThatIsRecordedOrListedButNotMounted() throws IOException {
    write(
        "etc/fstab",
        "#/dev/c /srv ext4\n/dev/a / ext4\n/dev/s none swap\n/dev/b /my\\040data/ ext4\n /dev/d\t/mnt  ext4\n");
    volumes.requireMounted("/my data/etcd", Optional.of("/my data"));
    volumes.requireMounted("/srv/etcd", Optional.empty());
    volumes.requireMounted("/mnt2/etcd", Optional.empty());

    assertThatThrownBy(() -> volumes.requireMounted("/srv/etcd", Optional.of("/srv")))
        .hasMessageContaining("was on the volume at /srv");
    assertThatThrownBy(() -> volumes.requireMounted("/mnt/etcd", Optional.empty()))
        .hasMessageContaining("/mnt is in /etc/fstab");
  }

  @Test
  void refusesLinkToAbsentVolume() throws IOException {
    Files.createSymbolicLink(root.resolve("link"), root.resolve("absent"));
    assertThatThrownBy(() -> volumes.requireMounted("/link/etcd", Optional.empty()))
        .hasMessageContaining("leads nowhere");
  }

  @Test
  void ignoresIncompleteLinesAndSwap() throws IOException {
    write("etc/fstab", "\n/dev/a\n/dev/s none swap\n");
    volumes.requireMounted("/none/etcd", Optional.empty());
  }

  @Test
  void refusesContainerThatLooksInWrongPlace() throws IOException {
    write("my data/etcd/member/snap/db", "");
    write("my data/etcd/lodestone-recover-auto-1/old/member/snap/db", "");
    volumes.requireOnlyPlaceOnVolume("/my data/etcd");

    assertThatThrownBy(() -> volumes.requireOnlyPlaceOnVolume("/data/etcd"))
        .hasMessageContaining("not on a volume");
    for (String wrong : List.of("/my data", "/my data/default.etcd", "/my data/etcd/member")) {
      assertThatThrownBy(() -> volumes.requireOnlyPlaceOnVolume(wrong))
          .hasMessageContaining("has a member's data");
    }
  }

  @Test
  void searchesEveryFolderButOnlyFourLevelsDeep() throws IOException {
    write("my data/a/b/c/d/e/member/snap/db", "");
    write("my data/z/file", "");
    volumes.requireOnlyPlaceOnVolume("/my data/etcd");

    // Either folder may be listed first.
    for (String other : List.of("my data/a/b/c/d", "my data/z")) {
      write(other + "/member/snap/db", "");
      assertThatThrownBy(() -> volumes.requireOnlyPlaceOnVolume("/my data/etcd"))
          .hasMessageContaining(other + " has a member's data");
      Files.delete(root.resolve(other + "/member/snap/db"));
    }
  }

  @Test
  void skipsUnreadableFolder() throws IOException {
    Path closed =
        Files.setPosixFilePermissions(
            Files.createDirectories(root.resolve("my data/closed")), Set.of());
    assumeFalse(Files.isReadable(closed), "root reads every folder");
    volumes.requireOnlyPlaceOnVolume("/my data/etcd");
  }

  @Test
  void followsLinksOnlyOnLocalMachine() throws IOException {
    Path volume = Files.createDirectory(root.resolve("my data")).toRealPath();
    Path link = Files.createSymbolicLink(root.resolve("link"), volume);
    assertThat(volumes.mountPointOf("/link/etcd")).isEqualTo("/");

    write("proc/self/mountinfo", "2 1 8:2 / " + volume.toString().replace(" ", "\\040") + " rw\n");
    Volumes local = new Volumes(Machine.local().withPreview(root));
    assertThat(local.mountPointOf(link + "/etcd")).isEqualTo(volume.toString());
  }
}
