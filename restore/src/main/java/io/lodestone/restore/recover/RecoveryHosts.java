package io.lodestone.restore.recover;

import com.google.common.io.Closer;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.BackgroundTask;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The machines of a recovery: this one, or others by ssh. Confined to one thread. */
final class RecoveryHosts implements AutoCloseable {
  /** A machine, with its last recovery as it was when this one connected. */
  record Host(String name, Optional<Journal> journal, RecoveryHost steps) {
    /** Whether it has come so far with this plan. */
    boolean reached(RecoveryPlan plan, Journal.Stage stage) {
      return journal
          .filter(last -> last.plan().equals(plan) && last.stage() != Journal.Stage.UNDONE)
          .filter(last -> !last.stage().isBefore(stage))
          .isPresent();
    }
  }

  private final HostOptions options;
  private final Path temporary;
  private final Closer closer = Closer.create();
  private final List<Host> all = new ArrayList<>();
  private Optional<Path> scratch = Optional.empty();

  /**
   * @param temporary where snapshots wait on their way to other machines
   */
  RecoveryHosts(HostOptions options, Path temporary) {
    this.options = options;
    this.temporary = temporary;
  }

  /** Takes a machine, and closes it with the others. */
  void add(RecoveryHost steps) throws IOException, InterruptedException {
    closer.<Closeable>register(steps::close);
    RecoveryHost.Status status = steps.status();
    all.add(new Host(status.hostName(), status.journal(), steps));
  }

  List<Host> all() {
    return all;
  }

  /** This machine, if the recovery leaves the others to commands of their own. */
  Optional<LocalHost> local() {
    return all.get(0).steps() instanceof LocalHost local ? Optional.of(local) : Optional.empty();
  }

  /** Work on one machine. */
  interface Call<T> {
    T on(Host host) throws IOException, InterruptedException;
  }

  /** Gives each machine a thread for a call, and returns when all of them have ended. */
  @CanIgnoreReturnValue
  static <T> Map<Host, T> inParallel(Collection<Host> hosts, Call<T> call)
      throws IOException, InterruptedException {
    Map<Host, BackgroundTask<T>> tasks = new LinkedHashMap<>();
    try {
      hosts.forEach(
          host -> tasks.put(host, BackgroundTask.start("recover-host", () -> call.on(host))));
      Map<Host, T> results = new LinkedHashMap<>();
      for (Map.Entry<Host, BackgroundTask<T>> task : tasks.entrySet()) {
        results.put(task.getKey(), task.getValue().result());
      }
      return results;
    } finally {
      tasks.values().forEach(BackgroundTask::close);
    }
  }

  HostMap map() {
    return options.setup().map();
  }

  /** Finds each machine's member, with the files that were kept at that time. */
  Map<Host, RecoveryHost.Survey> survey(RecoverySource source, Instant at)
      throws IOException, InterruptedException {
    Map<Host, RecoveryHost.Survey> found = new LinkedHashMap<>();
    for (Host host : all) {
      RecoveryHost.Setup setup = options.setupOf(host.name(), source, at);
      try {
        found.put(host, host.steps().survey(setup));
      } catch (LodestoneException e) {
        if (e.remedies().contains(RecoveryRemedy.RESTORE_BY_HAND)
            && setup.files().isEmpty()
            && source.hasFiles()) {
          throw new LodestoneException(
                  String.valueOf(e.getMessage()),
                  "if it replaces a machine with another name, map that name to " + host.name(),
                  e)
              .remediedBy(RecoveryRemedy.MAP_HOSTS);
        }
        throw e;
      }
    }
    return found;
  }

  /** Returns a local file with the snapshot that a machine has exported. */
  Path fetchExport(Host owner) throws IOException {
    if (owner.steps() instanceof LocalHost local) {
      return local.exported();
    }
    Path file = scratchFile("survivor.db");
    try (OutputStream out = Files.newOutputStream(file)) {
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

  /** Restores the source once, and sends the snapshot to these machines. */
  void send(Restore source, List<Host> receivers) throws IOException, InterruptedException {
    Path file = scratchFile("point.db");
    source.into(RestoreTarget.snapshotFile(file)).run();
    for (Host receiver : receivers) {
      try (InputStream in = Files.newInputStream(file)) {
        for (long offset = 0; offset < Files.size(file); offset += LocalHost.CHUNK_BYTES) {
          receiver.steps().receive(offset, in.readNBytes(LocalHost.CHUNK_BYTES));
        }
      }
    }
  }

  private Path scratchFile(String name) throws IOException {
    if (scratch.isEmpty()) {
      ScratchDirectory directory = ScratchDirectory.create(temporary, "recover");
      closer.<Closeable>register(directory::close);
      scratch = Optional.of(directory.path());
    }
    Path file = scratch.get().resolve(name);
    Files.deleteIfExists(file);
    return file;
  }

  @Override
  public void close() throws IOException {
    closer.close();
  }
}
