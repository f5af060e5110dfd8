package io.lodestone.restore.recover;

import com.google.common.base.Verify;
import com.google.common.collect.Iterables;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.recover.ModelCluster.Copy;
import io.lodestone.restore.swap.DataPlace;
import io.lodestone.testkit.simulation.SimulatedDisk;
import io.lodestone.testkit.simulation.SimulatedProcess;
import io.lodestone.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A machine with an etcd unit that starts at boot. Its member's log is a real file on a simulated
 * disk, which has the number of a {@link Copy}. Confined to its simulation.
 */
public final class SimulatedMachine {
  private static final String DATA = "/var/lib/etcd";
  private static final String LOG = "0.wal";

  public final String name;
  public final SimulatedDisk disk;

  /** The copies that have been in use here, and that no fault has destroyed. */
  final Set<Copy> mustKeep = new LinkedHashSet<>();

  private final List<Copy> copies = new ArrayList<>();
  boolean on = true;
  boolean isolated;
  public boolean isContainer;

  /** Those in its settings. */
  public List<String> peerUrls;

  /** Whether its member has had a leader since its start. Until then, etcd answers no client. */
  public boolean joined;

  private Optional<Copy> running = Optional.empty();
  private Optional<FileChannel> lock = Optional.empty();

  SimulatedMachine(String name, Simulation simulation) {
    this.name = name;
    this.peerUrls = List.of(peerUrl(name));
    this.disk = new SimulatedDisk(simulation);
  }

  public static String peerUrl(String name) {
    return "http://" + name + ":2380";
  }

  public static String clientUrl(String name) {
    return "http://" + name + ":2379";
  }

  /** Returns the address that leads to any serving member at this machine's site. */
  public static String sharedUrl(String name) {
    return clientUrl(name.substring(0, 1));
  }

  public Installation installation() {
    return new Installation(
        isContainer ? Installation.Kind.CONTAINER : Installation.Kind.SYSTEMD,
        Optional.of(name),
        peerUrls,
        DATA,
        Optional.empty(),
        Optional.empty(),
        new Installation.ClientAccess(
            clientUrl(name), Optional.empty(), Optional.empty(), Optional.empty(), false),
        new SystemdService("etcd.service", Optional.empty(), true),
        List.of());
  }

  public Machine seenBy(SimulatedProcess process) {
    return new Machine(disk.path(process, "/"), name, Optional.empty());
  }

  public DataPlace dataDirectory() {
    return new DataPlace(disk.path(DATA), Optional.empty());
  }

  Optional<Copy> running() {
    return running;
  }

  public void write(DataPlace place, Copy copy) throws IOException {
    copies.add(copy);
    Files.writeString(
        Files.createDirectories(place.wal()).resolve(LOG), Integer.toString(copies.size() - 1));
  }

  public Copy lastWritten() {
    return Iterables.getLast(copies);
  }

  public Optional<Copy> copyIn(DataPlace place) {
    return copyOf(place.wal().resolve(LOG));
  }

  private Optional<Copy> copyOf(Path log) {
    try {
      return Optional.of(Files.exists(log) ? Files.readString(log) : "")
          .filter(number -> !number.isEmpty())
          .map(number -> copies.get(Integer.parseInt(number)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the copies anywhere below the data directory. */
  public List<Copy> copiesOnDisk() throws IOException {
    if (Files.notExists(disk.path(DATA))) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(disk.path(DATA))) {
      return files.filter(file -> file.endsWith(LOG)).flatMap(log -> copyOf(log).stream()).toList();
    }
  }

  /** A member without data, with damaged ones, or that was removed, exits at once. */
  public void start() throws IOException {
    if (on && running.isEmpty()) {
      Optional<Copy> found = copyIn(dataDirectory());
      found.ifPresent(copy -> copy.opened++);
      running = found.filter(copy -> !copy.exitsAtStart());
      if (running.isPresent()) {
        mustKeep.add(running.get());
        lock =
            Optional.of(
                FileChannel.open(dataDirectory().wal().resolve(LOG), StandardOpenOption.WRITE));
        Verify.verifyNotNull(lock.get().tryLock());
      }
    }
  }

  public void stop() {
    try {
      if (lock.isPresent()) {
        lock.get().close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    lock = Optional.empty();
    running = Optional.empty();
    joined = false;
  }

  /** Deletes the member's data, and leaves the rest of the disk. */
  void wipe() throws IOException {
    stop();
    copyIn(dataDirectory()).ifPresent(mustKeep::remove);
    Path member = disk.path(DATA).resolve("member");
    if (Files.exists(member)) {
      MoreFiles.deleteRecursively(member, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  /** Leaves a machine that has only its packages and settings. */
  public void replace() throws IOException {
    stop();
    disk.lose();
    mustKeep.clear();
    on = true;
    isolated = false;
  }

  boolean reaches(SimulatedMachine other) {
    return other.on && (equals(other) || (!isolated && !other.isolated));
  }

  @Override
  public String toString() {
    return name;
  }
}
