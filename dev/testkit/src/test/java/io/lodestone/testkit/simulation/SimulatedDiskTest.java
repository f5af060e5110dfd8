package io.lodestone.testkit.simulation;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SimulatedDiskTest extends DiskContract {
  private final Simulation simulation = new Simulation(1);
  private final SimulatedDisk disk = new SimulatedDisk(simulation);
  private final SimulatedProcess process = simulation.newProcess("process");

  @AfterEach
  void close() {
    simulation.close();
  }

  @Override
  Path root() {
    return disk.path(process, "/");
  }

  @Override
  long usableBytes() throws IOException {
    return Files.getFileStore(root()).getUsableSpace();
  }

  @Override
  void fill() {
    disk.fill();
  }

  @Override
  void free() {
    disk.free();
  }

  @Test
  void releasesLockOfKilledProcess() throws IOException {
    try (FileChannel held = FileChannel.open(disk.path(process, "/lock"), CREATE, WRITE);
        FileChannel other =
            FileChannel.open(disk.path(simulation.newProcess("other"), "/lock"), WRITE)) {
      assertThat(held.tryLock()).isNotNull();
      assertThat(other.tryLock()).isNull();

      process.kill();

      assertThat(other.tryLock()).isNotNull();
      assertThatThrownBy(held::size).isInstanceOf(ProcessKilled.class);
    }
  }

  @Test
  void killsBetweenCreationAndWrite() {
    process.killAtStep(2);
    process.start(() -> Files.writeString(disk.path(process, "/a"), "text"));

    simulation.runFor(Duration.ZERO);

    assertThat(process.wasKilled()).isTrue();
    assertThat(Files.exists(disk.path("/a"))).isTrue();
    assertThat(disk.size("/a")).isZero();
  }

  @Test
  void readsButChangesNothingWhenBroken() throws IOException {
    Path file = Files.writeString(disk.path("/a"), "text");
    long version = disk.version();

    disk.failWrites(true);

    assertThatThrownBy(() -> Files.writeString(file, "other")).hasMessage("Input/output error");
    assertThatThrownBy(() -> Files.delete(file)).hasMessage("Input/output error");
    assertThat(Files.readString(file)).isEqualTo("text");
    assertThat(disk.version()).isEqualTo(version);
  }

  @Test
  void losesAllFiles() throws IOException {
    Files.writeString(Files.createDirectory(disk.path("/a")).resolve("b"), "text");
    long version = disk.version();

    disk.lose();

    assertThat(Files.exists(disk.path("/a"))).isFalse();
    assertThat(disk.size("/a/b")).isZero();
    assertThat(disk.version()).isNotEqualTo(version);
  }

  @Test
  void stampsFilesWithVirtualTime() throws IOException {
    Path file = Files.createFile(disk.path("/a"));
    simulation.runFor(Duration.ofHours(1));

    Files.writeString(file, "text", APPEND);

    assertThat(Files.getLastModifiedTime(file).toInstant()).isEqualTo(simulation.now());
  }
}
