package io.lodestone.cli.careless;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** Two clusters with a machine and a backup each, and all that the operator has added since. */
final class Site implements AutoCloseable {
  private final Path folder;
  private final Random random;
  private final Shell shell;
  private final List<Cluster> clusters = new ArrayList<>();
  private final List<Machine> machines = new ArrayList<>();
  private final List<Backup> backups = new ArrayList<>();
  private final List<Server> servers = new ArrayList<>();
  private final Map<Machine, ChildProcess> agents = new HashMap<>();
  private final S3Server bucket;
  private final Path bucketFiles;
  private int names;

  Site(Path folder, Random random, S3Server bucket, Path bucketFiles, Tally tally) {
    this.folder = folder;
    this.random = random;
    this.bucket = bucket;
    this.bucketFiles = bucketFiles;
    this.shell = new Shell(folder, bucket, tally);
  }

  /**
   * Starts both clusters and runs {@code init}. In two of three sites one cluster's login also fits
   * the other, so that no failed login stops a command that goes astray.
   */
  void setUp(long seed) throws Exception {
    for (String name : List.of("a", "b")) {
      Guard guard =
          switch (Math.floorMod(seed, 3)) {
            case 0 -> Guard.password(folder, name);
            case 1 -> Guard.password(folder, "shared");
            default -> Guard.CERTIFICATE;
          };
      Server server = newServer(guard);
      server.start();
      server.client().requireLogin();
      Cluster cluster = new Cluster(name, server);
      clusters.add(cluster);
      cluster.work(random, 12);
      Backup backup = name.equals("a") ? newBucketBackup() : newFolderBackup();
      Machine machine =
          new Machine(name, Files.createDirectory(folder.resolve(name)), server.port(), backup);
      machines.add(machine);
      shell
          .type(
              machine,
              "init "
                  + backup.address()
                  + " "
                  + machine.saved()
                  + " "
                  + server.options("--")
                  + " --etcd-binary none --yes")
          .outcome()
          .succeeded();
      machine.saveKeyset();
      Aim.saved(machine)
          .promise(this, Iterables.getOnlyElement(backup.lineages()), cluster.revision());
    }
  }

  Shell shell() {
    return shell;
  }

  Random random() {
    return random;
  }

  <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  /** Decides whether the next command is first killed, which happens to one in so many. */
  void drawKill(int times) {
    Duration delay = Duration.ofMillis(random.nextInt(random.nextBoolean() ? 500 : 3000));
    shell.killNextAfter(oneIn(times) ? Optional.of(delay) : Optional.empty());
  }

  List<Cluster> clusters() {
    return clusters;
  }

  List<Backup> backups() {
    return backups;
  }

  Map<Machine, ChildProcess> agents() {
    return agents;
  }

  Machine anyMachine() {
    return anyOf(machines);
  }

  Machine other(Machine machine) {
    return machines.get(1 - machines.indexOf(machine));
  }

  Cluster other(Cluster cluster) {
    return clusters.get(1 - clusters.indexOf(cluster));
  }

  /** The cluster for which {@code init} was run on a machine. */
  Cluster clusterOf(Machine machine) {
    return clusters.get(machines.indexOf(machine));
  }

  /** The cluster that a machine's saved address leads to now. */
  Cluster reachedFrom(Machine machine) {
    Cluster own = clusterOf(machine);
    return own.server().port() == machine.port() ? own : other(own);
  }

  Cluster ownerOf(String lineage) {
    return clusters.stream().filter(cluster -> cluster.owns(lineage)).findFirst().orElseThrow();
  }

  /** The clusters that have a lineage in a repository. */
  List<Cluster> clustersIn(Backup backup) throws IOException {
    return backup.lineages().stream().map(this::ownerOf).distinct().toList();
  }

  /** A revision that was promised in a repository, or else the first. */
  long anyRevisionIn(Backup backup) {
    return backup.promises().isEmpty() ? 1 : anyOf(backup.promises()).revision();
  }

  /** Fails unless a cluster of this repository had exactly these keys at the revision. */
  void assertBackedUp(Map<String, String> keys, Backup backup, long revision) throws IOException {
    assertThat(Optional.of(keys))
        .as("the keys of revision %d", revision)
        .isIn(clustersIn(backup).stream().map(source -> source.keysAt(revision)).toList());
  }

  boolean hasAgent(Backup backup) {
    return agents.keySet().stream().anyMatch(machine -> machine.backup().equals(backup));
  }

  Path newPath(String kind) {
    return folder.resolve(kind + "-" + ++names);
  }

  /** Returns a server that is not yet started, and ends with the site at the latest. */
  Server newServer(Guard guard) {
    Server server = new Server(newPath("etcd"), guard);
    servers.add(server);
    return server;
  }

  void stopUnlessCluster(Server server) {
    if (clusters.stream().noneMatch(cluster -> cluster.server().equals(server))) {
      server.close();
    }
  }

  Backup newFolderBackup() {
    backups.add(Backup.in(newPath("repository")));
    return Iterables.getLast(backups);
  }

  Backup newBucketBackup() {
    String prefix = folder.getFileName() + "-" + ++names;
    backups.add(
        new Backup(
            "s3://" + bucket.bucket() + "/" + prefix + "?endpoint=" + bucket.endpoint(),
            bucketFiles.resolve(prefix)));
    return Iterables.getLast(backups);
  }

  /** Checks what must hold after every step. */
  void check(int step) throws Exception {
    for (Cluster cluster : clusters) {
      cluster.assertUnchanged();
      cluster.assertKeepsHistory();
      cluster.server().assertGuarded();
    }
    for (Backup backup : backups) {
      backup.checkChanges(shell, step);
    }
    shell.assertProcessesPrintedNoSecret();
  }

  @Override
  public void close() {
    shell.close();
    servers.forEach(Server::close);
  }
}
