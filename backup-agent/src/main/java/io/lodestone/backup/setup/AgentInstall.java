package io.lodestone.backup.setup;

import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.AgentInstaller;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.InstalledAgent;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Installs an {@link AgentBundle} on a new member's machine, and undoes that. Before it creates a
 * file, it records that with an empty one of the same name in a folder. So it never deletes what
 * the machine had before. Immutable.
 */
@NullMarked
final class AgentInstall {
  /** The agent retries its files after a minute. */
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Machine machine;
  private final Path settings;
  private final Path created;

  AgentInstall(Machine machine) {
    this.machine = machine;
    this.settings = machine.resolve(AgentUnit.SETTINGS);
    this.created = settings.resolveSibling(".created-by-migration");
  }

  /** Fails with a hint if the bundle cannot be installed. Changes nothing. */
  void requirePossible(AgentBundle bundle) throws IOException {
    if (Files.notExists(recordOf(settings))) {
      Optional<InstalledAgent> present = InstalledAgent.find(machine);
      if (Files.exists(settings)
          || (present.isPresent() && Files.exists(present.get().settings()))) {
        throw new InvalidConfigException(
            machine.hostName() + " already has the settings of a backup agent",
            "let other machines' agents take over its clusters. Then stop it, and move "
                + present.map(InstalledAgent::settings).orElse(settings)
                + " and its secrets to a safe place");
      }
    }
    AgentUnit.of(machine, settings).requireInstallable();
    for (Path path : bundle.prerequisites()) {
      if (Files.notExists(path)) {
        throw new InvalidConfigException(
            machine.hostName() + " has no " + path + ", which the backup agent needs",
            "mount or install it there");
      }
    }
    for (Map.Entry<Path, String> file : bundle.filesBeside(settings).entrySet()) {
      if (!OfferedSettings.textOf(file.getKey()).orElse(file.getValue()).equals(file.getValue())) {
        throw new InvalidConfigException(
            "a different " + file.getKey() + " already exists", "move it to a safe place");
      }
    }
  }

  void install(AgentBundle bundle, List<String> endpoints)
      throws IOException, InterruptedException {
    requirePossible(bundle);
    for (Map.Entry<Path, String> file : bundle.filesBeside(settings).entrySet()) {
      if (Files.notExists(file.getKey())) {
        write(file.getKey(), file.getValue());
      }
    }
    MemberDescription member =
        new InstallationFinder(machine).forCluster(endpoints).describe(Optional.empty());
    Optional<Path> etcd = member.program().map(machine::resolve).filter(Files::isExecutable);
    String text =
        bundle.settingsFor(
            settings,
            endpoints,
            LocalCluster.find(machine, Optional.of(member.name())).member(),
            etcd);
    boolean repeated = Files.exists(settings);
    write(settings, text);
    AgentSettings.read(settings)
        .clusters()
        .forEach(cluster -> LocalAgent.requireReachable(cluster, bundle.variables()));
    new AgentInstaller(AgentUnit.of(machine, settings)).install();
    InstalledAgent agent = InstalledAgent.find(machine).orElseThrow();
    if (repeated) {
      agent.reload();
    }
    for (String name : AgentSettings.read(settings).names()) {
      BackupWait.FILES.run(agent, name, TIMEOUT);
    }
  }

  private void write(Path file, String text) throws IOException {
    PrivateFiles.createDirectories(created);
    Files.writeString(recordOf(file), "");
    DurableFiles.syncDirectory(created);
    DurableFiles.replace(file, text, BackupSetup.OWNER_ONLY);
  }

  private Path recordOf(Path file) {
    return created.resolve(file.getFileName());
  }

  void undo() throws IOException, InterruptedException {
    if (Files.notExists(created)) {
      return;
    }
    if (Files.exists(recordOf(settings)) && machine.find(AgentUnit.PATH).isPresent()) {
      InstalledAgent.find(machine).orElseThrow().remove();
    }
    try (DirectoryStream<Path> records = Files.newDirectoryStream(created)) {
      for (Path record : records) {
        Files.deleteIfExists(settings.resolveSibling(record.getFileName()));
        Files.deleteIfExists(settings.resolveSibling(record.getFileName() + ".new"));
      }
    }
    DurableFiles.syncDirectory(DurableFiles.parent(settings));
    forget();
  }

  /** Keeps a later {@link #undo} from deleting anything. */
  void forget() throws IOException {
    DurableFiles.deleteTree(created);
  }
}
