package io.lodestone.backup.setup;

import io.lodestone.api.Operation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.AgentInstaller;
import io.lodestone.restore.machine.os.Systemctl;
import io.lodestone.restore.machine.ssh.ProgramCopies;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.InstalledAgent;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Installs or updates this machine's agent for an {@link AgentDelivery}, and can undo that. If this
 * process is killed, each file is either old or new, and the next delivery goes on from there.
 * Confined to one thread.
 */
final class AgentUpdate implements AgentDelivery.Receiver {
  private static final String LOCK = "/run/lodestone-init.lock";

  /**
   * The machine before the update.
   *
   * @param files the content of those that change; empty for a new one
   * @param defaultCopy present if the update replaces it
   */
  private record Before(
      Map<Path, Optional<String>> files,
      Optional<Path> defaultCopy,
      boolean running,
      boolean enabled) {}

  private final Machine machine;
  private final Optional<String> installation;
  private final Operation.Action<?> afterCommit;
  private final ProgramCopies copies;
  private final Systemctl systemctl;

  private Optional<FileChannel> lock = Optional.empty();
  private Optional<OfferedSettings> offered = Optional.empty();
  private Optional<Before> before = Optional.empty();

  /**
   * @param installation which member, if the machine has several
   */
  AgentUpdate(Machine machine, Optional<String> installation, Operation.Action<?> afterCommit) {
    this.machine = machine;
    this.installation = installation;
    this.afterCommit = afterCommit;
    this.copies = new ProgramCopies(machine);
    this.systemctl = new Systemctl(machine);
  }

  @Override
  public AgentDelivery.Trial check(AgentDelivery.Bundle bundle)
      throws IOException, InterruptedException {
    Path settings = machine.resolve(bundle.path());
    Optional<Path> used = InstalledAgent.find(machine).map(InstalledAgent::settings);
    if (used.filter(other -> !other.equals(settings) && Files.exists(other)).isPresent()) {
      throw new InvalidConfigException(
          "the agent here has its settings in " + used.get(), "move them to " + settings);
    }
    if (Files.notExists(settings) || machine.find(AgentUnit.PATH).isEmpty()) {
      AgentUnit.of(machine, settings).requireInstallable();
    }
    awaitLock();
    offered = Optional.of(OfferedSettings.tryOut(machine, installation, bundle));
    return offered.get().trial();
  }

  /** The receiver of a sender that has died may still be undoing its update. */
  private void awaitLock() throws IOException, InterruptedException {
    FileChannel file =
        RootFiles.open(machine.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    lock = Optional.of(file);
    BackupWait.poll(
        () -> file.tryLock() != null,
        "another update of this machine's agent has not ended",
        "wait for it, and name each machine only once",
        AgentService.START_TIMEOUT.multipliedBy(2));
  }

  @Override
  public boolean install() throws IOException, InterruptedException {
    Path settings = offered.orElseThrow().settings();
    LocalAgent agent = new LocalAgent(machine, settings, System.getenv());
    AgentUnit unit = AgentUnit.of(machine, settings);
    Before old =
        new Before(
            new HashMap<>(),
            copies.outdatedDefault(),
            agent.isRunning(),
            systemctl.hasFileState(AgentUnit.UNIT, "enabled"));
    before = Optional.of(old);

    if (old.defaultCopy().isPresent()) {
      copies.makeDefault(copies.running().orElseThrow());
    }
    for (Map.Entry<Path, String> file : offered.get().files().entrySet()) {
      Optional<String> present = OfferedSettings.textOf(file.getKey());
      if (!present.equals(Optional.of(file.getValue()))) {
        old.files().put(file.getKey(), present);
        SettingsEdit.write(file.getKey(), file.getValue());
      }
    }
    Instant start = Instant.now();
    Optional<String> unitText = OfferedSettings.textOf(unitFile());
    if (unitText.isEmpty() || unit.runsOtherProgram()) {
      old.files().put(unitFile(), unitText);
      new AgentInstaller(unit).install();
    } else {
      service().enableAndStart(machine);
    }
    if (old.running()) {
      return agent.update();
    }
    agent.awaitWorking(start);
    return true;
  }

  @Override
  public void undo() throws IOException, InterruptedException {
    Optional<Before> changed =
        before.filter(
            old -> !old.files().isEmpty() || old.defaultCopy().isPresent() || !old.running());
    before = Optional.empty();
    if (changed.isPresent()) {
      restore(changed.get());
    }
  }

  private void restore(Before old) throws IOException, InterruptedException {
    Optional<InstalledAgent> agent = InstalledAgent.find(machine);
    if (agent.isPresent() && old.files().getOrDefault(unitFile(), Optional.of("")).isEmpty()) {
      agent.get().remove();
    } else if (agent.isPresent() && !old.running()) {
      agent.get().disableAndStop();
    }
    for (Map.Entry<Path, Optional<String>> file : old.files().entrySet()) {
      if (file.getValue().isPresent()) {
        SettingsEdit.write(file.getKey(), file.getValue().get());
      } else {
        Files.deleteIfExists(file.getKey());
        DurableFiles.syncDirectory(DurableFiles.parent(file.getKey()));
      }
    }
    if (old.defaultCopy().isPresent()) {
      copies.makeDefault(old.defaultCopy().get());
    }
    systemctl.reload();
    if (old.enabled()) {
      systemctl.enable(AgentUnit.UNIT);
    }
    if (old.running()) {
      systemctl.run("restart", "--", AgentUnit.UNIT);
    }
  }

  @Override
  public void commit() throws IOException, InterruptedException {
    Optional<Path> replaced = before.flatMap(Before::defaultCopy);
    before = Optional.empty();
    Object unused = afterCommit.perform();
    if (replaced.isPresent()) {
      copies.deleteUnlessUsed(replaced.get());
    }
  }

  @Override
  public void close() throws IOException {
    try {
      undo();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while undoing the agent's update");
    } finally {
      if (lock.isPresent()) {
        lock.get().close();
      }
    }
  }

  private Path unitFile() {
    return machine.resolve(AgentUnit.PATH);
  }

  private static SystemdService service() {
    return new SystemdService(AgentUnit.UNIT, Optional.empty(), true);
  }
}
