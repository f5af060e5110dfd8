package io.lodestone.server;

import io.lodestone.api.LoopbackPorts;
import io.lodestone.ports.CloseStack;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Runs a cluster of stores inside this process. The members are named m1, m2 and so on, and listen
 * on loopback ports. Confined to one thread.
 *
 * <pre>{@code
 * try (EmbeddedCluster cluster = EmbeddedCluster.of(3).start()) {
 *   Client client = Client.builder().endpoints(cluster.endpoints()).build();
 *   ...
 * }
 * }</pre>
 */
public final class EmbeddedCluster implements AutoCloseable {
  private final Plan plan;
  private final Path directory;
  private final Map<String, EmbeddedStore> running = new TreeMap<>();

  private EmbeddedCluster(Plan plan, Path directory) {
    this.plan = plan;
    this.directory = directory;
  }

  /** A cluster with {@code members} members, in a temporary directory unless set otherwise. */
  public static Plan of(int members) {
    return new Plan(members);
  }

  /** The settings of a cluster that is still to be started. Confined to one thread. */
  public static final class Plan {
    private final int members;
    private final List<String> flags = new ArrayList<>();
    private Optional<Path> folder = Optional.empty();
    private List<Integer> ports = List.of();

    private Plan(int members) {
      this.members = members;
    }

    /** Keeps the members' data below {@code directory}. */
    public Plan folder(Path directory) {
      folder = Optional.of(directory);
      return this;
    }

    /** Adds flags of etcd for all members. */
    public Plan flags(String... more) {
      flags.addAll(List.of(more));
      return this;
    }

    /**
     * Starts all members. When this returns, clients can connect; one of the members leads soon.
     */
    public EmbeddedCluster start() throws IOException {
      ports = LoopbackPorts.reserve(2 * members);
      Path directory =
          folder.isPresent() ? folder.get() : Files.createTempDirectory("lodestone-cluster");
      EmbeddedCluster cluster = new EmbeddedCluster(this, directory);
      try {
        for (String name : cluster.names()) {
          cluster.start(name);
        }
      } catch (IOException | RuntimeException e) {
        cluster.close();
        throw e;
      }
      return cluster;
    }
  }

  /** All members' names, running or not. */
  public List<String> names() {
    List<String> names = new ArrayList<>();
    for (int i = 1; i <= plan.members; i++) {
      names.add("m" + i);
    }
    return names;
  }

  private String peerUrl(String name) {
    return "http://127.0.0.1:" + plan.ports.get(2 * names().indexOf(name));
  }

  /** Starts a member that is not running, on the data it has. */
  public void start(String name) throws IOException {
    String all =
        names().stream()
            .map(member -> member + "=" + peerUrl(member))
            .collect(Collectors.joining(","));
    EmbeddedStore.Builder store =
        EmbeddedStore.builder()
            .dataDir(directory.resolve(name))
            .port(plan.ports.get(2 * names().indexOf(name) + 1))
            .flags(
                "--name=" + name,
                "--listen-peer-urls=" + peerUrl(name),
                "--initial-advertise-peer-urls=" + peerUrl(name),
                "--initial-cluster=" + all)
            .flags(plan.flags.toArray(String[]::new));
    running.put(name, store.start());
  }

  /** Ends a member that runs; its data stay. */
  public void stop(String name) throws IOException {
    running.remove(name).close();
  }

  /** The member {@code name}, which must be running. */
  public EmbeddedStore member(String name) {
    return running.get(name);
  }

  /** The client URLs of the running members, for example {@code http://127.0.0.1:34567}. */
  public String[] endpoints() {
    return running.values().stream().map(EmbeddedStore::endpoint).toArray(String[]::new);
  }

  /** Stops all members; deletes the data if the directory is a temporary one. */
  @Override
  public void close() throws IOException {
    try (CloseStack closeables = new CloseStack()) {
      running.values().forEach(closeables::add);
    }
    running.clear();
    if (plan.folder.isEmpty()) {
      DurableFiles.deleteTree(directory);
    }
  }
}
