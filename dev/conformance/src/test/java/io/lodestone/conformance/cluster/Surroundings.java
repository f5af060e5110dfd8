package io.lodestone.conformance.cluster;

import static org.assertj.core.api.Assumptions.assumeThat;

import io.lodestone.testkit.CrashDisk;
import io.lodestone.testkit.MemberNetworks;
import io.lodestone.testkit.SmallDisk;
import io.lodestone.testkit.WallClocks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What the members run in, where it is not simply this machine.
 *
 * @param network where each member is for itself; empty for loopback
 * @param disk of the first member; empty where it is as large as the others'
 * @param clocks the members'; empty where all have the machine's
 * @param power a disk for each member, whose power may fail; none where that does not happen
 */
record Surroundings(
    Optional<MemberNetworks> network,
    Optional<SmallDisk> disk,
    Optional<WallClocks> clocks,
    List<CrashDisk> power)
    implements AutoCloseable {
  private static final int DISK_MIB = 128;
  private static final int CRASH_DISK_MIB = 1024;

  /** This machine. */
  static final Surroundings PLAIN =
      new Surroundings(Optional.empty(), Optional.empty(), Optional.empty(), List.of());

  /**
   * This machine, where the power of {@code size} members may fail; the test is left out without
   * root.
   */
  static Surroundings withoutReliablePower(Path folder, int size)
      throws IOException, InterruptedException {
    assumeThat(CrashDisk.isPossible()).as("root, and loop devices").isTrue();
    return new Surroundings(
        Optional.empty(), Optional.empty(), Optional.empty(), crashDisks(folder, size));
  }

  /**
   * Whether a test also kills members at the moments at which another cuts their power. A loss of
   * power is the harder case, so that is left to the long form and to machines that cannot.
   */
  static boolean killsBesidePowerLosses() throws IOException, InterruptedException {
    return Boolean.getBoolean("lodestone.cluster.kills") || !CrashDisk.isPossible();
  }

  private static List<CrashDisk> crashDisks(Path folder, int size)
      throws IOException, InterruptedException {
    List<CrashDisk> disks = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      disks.add(CrashDisk.make(folder.resolve("disk" + i), CRASH_DISK_MIB));
    }
    return disks;
  }

  /**
   * As the properties {@code lodestone.cluster.network}, {@code .disk}, {@code .power} ({@code
   * true}) and {@code .clock} (the path of libfaketime) say, for {@code size} members with data
   * below {@code folder}.
   */
  static Surroundings asAskedFor(Path folder, int size) throws IOException, InterruptedException {
    Optional<WallClocks> clocks =
        Optional.ofNullable(System.getProperty("lodestone.cluster.clock"))
            .map(library -> new WallClocks(Path.of(library), folder));
    if (clocks.isPresent()) {
      clocks.get().requireWrong("m0");
    }
    Optional<SmallDisk> disk =
        Boolean.getBoolean("lodestone.cluster.disk")
            ? Optional.of(SmallDisk.make(Files.createDirectory(folder.resolve("small")), DISK_MIB))
            : Optional.empty();
    Optional<MemberNetworks> network =
        Boolean.getBoolean("lodestone.cluster.network")
            ? Optional.of(new MemberNetworks(size))
            : Optional.empty();
    List<CrashDisk> power =
        Boolean.getBoolean("lodestone.cluster.power") ? crashDisks(folder, size) : List.of();
    return new Surroundings(network, disk, clocks, power);
  }

  /** The same with a network for each member, if they have none and this process may make them. */
  Surroundings withNetworksIfPossible(int size) throws IOException, InterruptedException {
    return network.isEmpty() && MemberNetworks.isPossible()
        ? new Surroundings(Optional.of(new MemberNetworks(size)), disk, clocks, power)
        : this;
  }

  @Override
  public void close() throws IOException {
    if (disk.isPresent()) {
      disk.get().close();
    }
    if (network.isPresent()) {
      network.get().close();
    }
    for (CrashDisk one : power) {
      one.close();
    }
  }
}
