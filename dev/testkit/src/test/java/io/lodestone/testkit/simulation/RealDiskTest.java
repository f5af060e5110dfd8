package io.lodestone.testkit.simulation;

import io.lodestone.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

class RealDiskTest extends DiskContract {
  private SmallDisk disk;

  @BeforeEach
  void mount(@TempDir Path folder) throws IOException {
    disk = SmallDisk.make(folder, 1);
  }

  @AfterEach
  void unmount() throws IOException {
    disk.close();
  }

  @Override
  Path root() {
    return disk.root();
  }

  /** Java looks for a file store among its own mounts, and the disk is in another namespace. */
  @Override
  long usableBytes() {
    return root().toFile().getUsableSpace();
  }

  @Override
  void fill() throws IOException {
    disk.fill();
  }

  @Override
  void free() throws IOException {
    disk.makeRoom();
  }
}
