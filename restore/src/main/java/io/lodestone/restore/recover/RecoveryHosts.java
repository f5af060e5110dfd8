package io.lodestone.restore.recover;

import com.google.common.io.Closer;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.ssh.UnreachableHostsException;
import io.lodestone.restore.member.PointData;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.restore.root.Workspace;
import io.lodestone.restore.state.Journal;
import io.lodestone.restore.swap.DataReplacement;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The machines of a recovery: this one, or others by ssh. Confined to one thread. */
final class RecoveryHosts implements AutoCloseable {
  /** A machine, with its last recovery as it was when this one connected. */
  record Host(RecoveryHost.Status status, RecoveryHost steps) {
    String name() {
      return status.hostName();
    }

    Optional<Journal> journal() {
      return status.journal();
    }

    /**
     * Whether it has come so far with this plan, and has not turned back. Once it has stopped
     * services, another plan that starts the same cluster counts too.
     */
    boolean reached(RecoveryPlan plan, Journal.Stage stage) {
      return journal()
          .filter(last -> last.hasReached(last.standsFor(plan) ? last.plan() : plan, stage))
          .isPresent();
    }

    /** Whether this plan has put all new data in place. */
    boolean hasInstalled(RecoveryPlan plan) {
      return reached(plan, Journal.Stage.STARTING)
          || (reached(plan, Journal.Stage.STOPPING)
              && status.swap() == DataReplacement.Progress.INSTALLED);
    }

    /** Whether this plan has put its old data aside. */
    boolean hasSwapped(RecoveryPlan plan) {
      return reached(plan, Journal.Stage.STARTING)
          || (reached(plan, Journal.Stage.STOPPING)
              && !status.swap().isBefore(DataReplacement.Progress.SET_ASIDE));
    }
  }

  private final Environment environment;
  private final Machine coordinator;
  private final Path temporary;
  private final Closer closer = Closer.create();
  private final List<Host> all = new ArrayList<>();
  private Optional<LocalHost> local = Optional.empty();
  private Optional<Path> scratch = Optional.empty();

  /**
   * @param temporary where snapshots wait on their way to other machines
   */
  RecoveryHosts(Environment environment, Machine coordinator, Path temporary) {
    this.coordinator = coordinator;
    this.environment = environment;
    this.temporary = temporary;
  }

  /** The machine that runs the command, which need not be one of the hosts. */
  Machine coordinator() {
    return coordinator;
  }

  /** Takes the machine that this program runs on, and closes it at the end. */
  void addLocal(Machine machine) throws IOException, InterruptedException {
    LocalHost host = LocalHost.open(machine, environment);
    closer.<Closeable>register(host::close);
    local = Optional.of(host);
    all.add(new Host(host.status(), host));
  }

  /** Connects to other machines. If some cannot be reached, the failure names the rest. */
  void addRemote(Map<String, List<String>> commands) throws IOException, InterruptedException {
    List<Environment.Call<Optional<Host>>> calls = new ArrayList<>();
    for (Map.Entry<String, List<String>> remote : commands.entrySet()) {
      RecoveryHost steps = environment.connect(remote.getKey(), remote.getValue());
      closer.<Closeable>register(steps::close);
      calls.add(() -> greet(steps));
    }
    Iterator<Optional<Host>> answers = environment.runAll(calls).iterator();
    List<String> reached = new ArrayList<>();
    List<String> lost = new ArrayList<>();
    for (String name : commands.keySet()) {
      Optional<Host> host = answers.next();
      host.ifPresent(all::add);
      (host.isPresent() ? reached : lost).add(name);
    }
    if (!lost.isEmpty()) {
      throw UnreachableHostsException.inRecovery(lost, reached);
    }
  }

  private static Optional<Host> greet(RecoveryHost steps) throws IOException, InterruptedException {
    try {
      return Optional.of(new Host(steps.status(), steps));
    } catch (UnreachableHostsException e) {
      return Optional.empty();
    }
  }

  List<Host> all() {
    return all;
  }

  /** The machines whose last recovery was that of a member, and not only of a control plane. */
  List<Host> withMemberJournal() {
    return all.stream()
        .filter(host -> host.journal().filter(last -> last.installation().hasMember()).isPresent())
        .toList();
  }

  List<Journal> journals() {
    return all.stream().flatMap(host -> host.journal().stream()).toList();
  }

  /** This machine, if the recovery leaves the others to commands of their own. */
  Optional<LocalHost> local() {
    return local;
  }

  Environment environment() {
    return environment;
  }

  Scheduler time() {
    return environment.scheduler();
  }

  /** Work on one machine. */
  interface Call<T> {
    T on(Host host) throws IOException, InterruptedException;
  }

  /** Makes a call on these machines side by side, and returns when all of them have ended. */
  @CanIgnoreReturnValue
  <T> Map<Host, T> inParallel(Collection<Host> hosts, Call<T> call)
      throws IOException, InterruptedException {
    Iterator<T> answers =
        environment
            .runAll(hosts.stream().<Environment.Call<T>>map(host -> () -> call.on(host)).toList())
            .iterator();
    Map<Host, T> results = new LinkedHashMap<>();
    hosts.forEach(host -> results.put(host, answers.next()));
    return results;
  }

  /** Returns a local file with the snapshot that a machine has exported. */
  Path fetchExport(Host owner) throws IOException {
    if (local.isPresent()) {
      return local.get().exported();
    }
    Path file = scratchFile("survivor.db");
    try (OutputStream out =
        Channels.newOutputStream(
            RootFiles.open(
                file,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE))) {
      long offset = 0;
      for (byte[] bytes = owner.steps().readExport(0);
          bytes.length > 0;
          bytes = owner.steps().readExport(offset)) {
        out.write(bytes);
        offset += bytes.length;
      }
    }
    return file;
  }

  /** Restores the data once, and sends the snapshot to these machines. */
  void send(PointData data, List<Host> receivers) throws IOException, InterruptedException {
    Path file = scratchFile("point.db");
    environment.writeSnapshot(data, file);
    long size = Files.size(file);
    for (Host receiver : receivers) {
      try (InputStream in = Files.newInputStream(file)) {
        for (long offset = 0; offset < size; offset += LocalHost.CHUNK_BYTES) {
          receiver.steps().receive(offset, in.readNBytes(LocalHost.CHUNK_BYTES));
        }
        receiver.steps().receive(size, new byte[0]);
      }
    }
  }

  /** Makes a temporary directory on this machine. The caller closes it. */
  Workspace createScratch() throws IOException {
    return Workspace.temporary(temporary, "recover");
  }

  private Path scratchFile(String name) throws IOException {
    if (scratch.isEmpty()) {
      Workspace directory = createScratch();
      closer.register(directory);
      scratch = Optional.of(directory.path());
    }
    Path file = scratch.get().resolve(name);
    RootFiles.deleteIfExists(file);
    return file;
  }

  @Override
  public void close() throws IOException {
    closer.close();
  }
}
