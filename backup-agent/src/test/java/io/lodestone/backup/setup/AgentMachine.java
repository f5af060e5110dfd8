package io.lodestone.backup.setup;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.backup.daemon.AgentDaemon;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.repository.format.ThisHost;
import io.lodestone.restore.access.AgentVariables;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/** A machine in a folder. Its systemctl starts, reloads and stops a real agent in this process. */
@NullMarked
final class AgentMachine implements AutoCloseable {
  final Machine machine;
  final Path settings;
  final AgentMove move;
  final AtomicInteger starts = new AtomicInteger();

  private final ScheduledExecutorService systemd = Executors.newSingleThreadScheduledExecutor();
  private volatile Optional<AgentDaemon> daemon = Optional.empty();

  AgentMachine(Path root) throws IOException {
    machine = new Machine(root, ThisHost.name(), Optional.empty());
    settings = machine.resolve(AgentUnit.SETTINGS);
    move = new AgentMove(machine);
    Files.createDirectories(root.resolve("run/systemd/system"));
    Files.createDirectories(root.resolve("etc/systemd/system"));
    String script =
        """
        #!/bin/sh
        cd "${0%/*}/../../run"
        case $1 in
          is-enabled) test -e enabled && echo enabled; exit ;;
          is-active) test -e active && echo active; exit ;;
          disable) exec rm -f enabled ;;
          enable) touch enabled ;;
        esac
        echo "$1" >next && mv next request
        timeout 60 sh -c 'while [ -e request ]; do sleep 0.05; done'
        """;
    Files.setPosixFilePermissions(
        write("/usr/bin/systemctl", script), PosixFilePermissions.fromString("rwx------"));
    PeriodicTasks.withFixedDelay(systemd, Duration.ofMillis(20), this::serve);
  }

  @CanIgnoreReturnValue
  Path write(String path, String text) throws IOException {
    Files.createDirectories(DurableFiles.parent(machine.resolve(path)));
    return Files.writeString(machine.resolve(path), text);
  }

  boolean runsAgent() {
    return daemon.isPresent();
  }

  private void serve() {
    Path request = machine.resolve("/run/request");
    try {
      if (Files.exists(request)) {
        String verb = Files.readString(request).strip();
        if (verb.equals("stop") || verb.equals("restart")) {
          daemon.ifPresent(AgentDaemon::close);
          daemon = Optional.empty();
          Files.deleteIfExists(machine.resolve("/run/active"));
        }
        if ((verb.equals("enable") || verb.equals("restart")) && daemon.isEmpty()) {
          starts.incrementAndGet();
          write("/run/active", "");
          Map<String, String> variables = AgentVariables.beside(settings, Map.of()).all();
          daemon = Optional.of(AgentDaemon.start(new AgentConfigFile(settings, variables)));
        } else if (verb.equals("try-reload-or-restart") && daemon.isPresent()) {
          daemon.get().reload();
        }
        Files.delete(request);
      }
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    systemd.shutdownNow();
    daemon.ifPresent(AgentDaemon::close);
  }
}
