package io.lodestone.backup.setup;

import com.google.common.base.Splitter;
import com.google.common.base.Stopwatch;
import com.google.common.collect.Iterables;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.CorruptAlarm;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.files.FileKeeper;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.owner.Ownership;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.InstalledAgent;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Waits until the repository shows an agent's work. Stateless. */
@NullMarked
enum BackupWait {
  /** The newest kept files are those that this machine has now. */
  FILES {
    @Override
    void await(ClusterSettings cluster, Repository repository, String host, Duration timeout)
        throws IOException, InterruptedException {
      FileKeeper keeper =
          new FileKeeper(
              Path.of("/"), cluster.files(), cluster.source().endpoints(), host, Clock.systemUTC());
      poll(
          () -> cluster.files().isEmpty() || keeper.isUpToDate(repository.fileSets()),
          "the agent on " + host + " has not backed up that machine's files",
          timeout);
    }
  },

  /**
   * The repository knows of a cutover to the cluster of {@code moves-to}, or of a rollback. Records
   * it unless the agent has.
   */
  MOVE {
    @Override
    void await(ClusterSettings cluster, Repository repository, String host, Duration timeout)
        throws IOException {
      try (EtcdConnection source = EtcdConnection.open(cluster.source());
          EtcdConnection destination = EtcdConnection.open(cluster.movesTo().orElseThrow())) {
        boolean forward = CorruptAlarm.isInStatus(source);
        if (forward != CorruptAlarm.isInStatus(destination)) {
          EtcdConnection left = forward ? source : destination;
          EtcdConnection entered = forward ? destination : source;
          new Successions(repository)
              .recordMove(
                  left.clusterId().value(),
                  entered.clusterId().value(),
                  left.revision(),
                  Instant.now());
        }
      } catch (UnavailableException e) {
        // A side was never started, or is lost. Without a record, the order follows from the
        // backups.
      }
    }
  },

  /** The backup has the revision that the cluster has now. */
  REVISION {
    @Override
    void await(ClusterSettings cluster, Repository repository, String host, Duration timeout)
        throws IOException, InterruptedException {
      try (EtcdConnection connection = EtcdConnection.open(cluster.source())) {
        long revision = connection.revision();
        long history = Lineage.history(connection.clusterId(), cluster.prefix());
        ConfiguredCluster identity =
            ConfiguredCluster.here(Optional.of(cluster.name()), cluster.source().endpoints());
        poll(
            () -> {
              Optional<Lineage> own =
                  new Ownership(repository, identity, connection::range).newest(history);
              return own.isPresent()
                  && LogTail.read(repository.log(own.get()))
                      .filter(
                          tail ->
                              tail.revision() >= revision
                                  && tail.writer().filter(writer -> !writer.released()).isPresent())
                      .isPresent();
            },
            "no running agent has backed up revision " + revision + " of cluster " + cluster.name(),
            timeout);
      }
    }
  };

  interface Condition {
    boolean holds() throws IOException;
  }

  abstract void await(ClusterSettings cluster, Repository repository, String host, Duration timeout)
      throws IOException, InterruptedException;

  static void poll(Condition condition, String failure, Duration timeout)
      throws IOException, InterruptedException {
    poll(condition, failure, "'journalctl -u " + AgentUnit.UNIT + "' there says why", timeout);
  }

  static void poll(Condition condition, String failure, String hint, Duration timeout)
      throws IOException, InterruptedException {
    Stopwatch waited = Stopwatch.createStarted();
    while (!condition.holds()) {
      if (waited.elapsed().compareTo(timeout) > 0) {
        throw new LodestoneException(failure + " within " + timeout.toSeconds() + " s", hint);
      }
      TimeUnit.MILLISECONDS.sleep(500);
    }
  }

  /**
   * Reaches the repository as the agent does. Its libraries take the region, proxy and CAs from the
   * process's environment, so a unit with other variables needs a child process.
   */
  void run(InstalledAgent agent, String cluster, Duration timeout)
      throws IOException, InterruptedException {
    Map<String, String> variables = ServiceEnvironment.of(agent);
    String host = agent.machine().hostName();
    if (System.getenv().entrySet().containsAll(variables.entrySet())) {
      runHere(agent.settings(), cluster, host, timeout);
    } else {
      runChild(
          variables,
          List.of(name(), agent.settings().toString(), cluster, host, timeout.toString()));
    }
  }

  private void runHere(Path settings, String name, String host, Duration timeout)
      throws IOException, InterruptedException {
    AgentConfigFile.Usable usable = new AgentConfigFile(settings, System.getenv()).readUsable();
    ClusterSettings cluster =
        usable.config().clusters().stream()
            .filter(one -> one.name().equals(name))
            .findFirst()
            .orElseThrow(() -> usable.refused().orElseThrow());
    try (ObjectStore store = cluster.repository().open()) {
      await(cluster, Repository.open(store, cluster.repository().cipher()), host, timeout);
    }
  }

  private static void runChild(Map<String, String> variables, List<String> arguments)
      throws IOException, InterruptedException {
    Path failure = Files.createTempFile("lodestone-wait", ".txt");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.matches("-[-DX].*"))
        .forEach(command::add);
    Splitter.on(' ')
        .splitToStream(variables.getOrDefault("LODESTONE_JAVA_OPTS", ""))
        .filter(option -> option.matches("-D(javax?|https?)\\..*"))
        .forEach(command::add);
    command.addAll(
        List.of("-cp", System.getProperty("java.class.path"), BackupWait.class.getName()));
    command.addAll(arguments);
    command.add(failure.toString());
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    builder.environment().putAll(variables);
    Process child = builder.start();
    try {
      if (child.waitFor() != 0) {
        List<String> reported =
            Splitter.on('\0').omitEmptyStrings().splitToList(Files.readString(failure));
        throw new LodestoneException(
            Iterables.get(reported, 0, "the check of the backup exited with " + child.exitValue()),
            Iterables.get(reported, 1, "check that this machine reaches the repository"));
      }
    } finally {
      child.destroy();
      Files.deleteIfExists(failure);
    }
  }

  /** The child process. It writes a failure's message and hint to the file that is named last. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    try {
      valueOf(arguments[0])
          .runHere(Path.of(arguments[1]), arguments[2], arguments[3], Duration.parse(arguments[4]));
    } catch (IOException | RuntimeException e) {
      Files.writeString(
          Path.of(arguments[5]),
          FailureText.reason(e)
              + "\0"
              + (e instanceof LodestoneException known ? known.hint() : ""));
      System.exit(1);
    }
    System.exit(0);
  }
}
