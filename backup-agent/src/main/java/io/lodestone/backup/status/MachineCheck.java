package io.lodestone.backup.status;

import com.google.common.cache.CacheBuilder;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.backup.status.BackupStatus.Remark;
import io.lodestone.backup.status.MachineFinding.Kind;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.restore.access.AgentVariables;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.repair.InstalledRepair;
import io.lodestone.restore.machine.repair.PausedRepair;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.InstalledAgent;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.repair.StartupRepair;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.LoggerFactory;

/**
 * Checks that what was set up on a machine still works: automatic repair, and the agent's start at
 * boot. {@code status} and the agent both report its findings. Changes nothing. Thread-safe.
 */
public final class MachineCheck {
  private static final Duration MEMBER_LIST_TIMEOUT = Duration.ofSeconds(3);

  private final Machine machine;

  /** Starting the repair's program takes a JVM, so an unchanged one is started once an hour. */
  private final Set<InstalledRepair.Start> started =
      Collections.newSetFromMap(
          CacheBuilder.newBuilder()
              .expireAfterWrite(Duration.ofHours(1))
              .<InstalledRepair.Start, Boolean>build()
              .asMap());

  public MachineCheck(Machine machine) {
    this.machine = machine;
  }

  public List<MachineFinding> run() throws InterruptedException {
    List<MachineFinding> findings = new ArrayList<>();
    try {
      for (InstalledRepair repair : InstalledRepair.on(machine)) {
        check(repair).ifPresent(findings::add);
      }
      for (PausedRepair paused : PausedRepair.on(machine)) {
        findings.add(describe(paused));
        findLearners(paused).ifPresent(findings::add);
      }
      checkAgent().ifPresent(findings::add);
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      findings.add(unchecked(e));
    }
    return findings;
  }

  private static MachineFinding unchecked(Exception failure) {
    return new MachineFinding(
        Kind.UNCHECKED,
        Optional.empty(),
        new Remark(
            "cannot test automatic repair: " + FailureText.of(failure),
            "run this as root, and check that file",
            List.of()));
  }

  private Optional<MachineFinding> check(InstalledRepair repair)
      throws IOException, InterruptedException {
    try {
      repair.requireWorking(MachineCheck::requireSettings, started);
      StartupRepair.ofUnit(machine, Optional.of(repair.etcdUnit())).requireUsable();
      return Optional.empty();
    } catch (LodestoneException e) {
      // The repair runs as root. Another user may merely be unable to read what it needs.
      if (!PrivateFiles.isThisUser(Files.getOwner(machine.resolve("/etc")))) {
        return Optional.of(unchecked(e));
      }
      String text =
          "automatic repair of "
              + repair.etcdUnit()
              + " is installed but broken: "
              + e.getMessage();
      return Optional.of(
          new MachineFinding(
              Kind.REPAIR_BROKEN, repair.cluster(), new Remark(text, e.hint(), e.remedies())));
    }
  }

  /** Opens the keyset, and reads the bucket's keys and etcd's login. */
  private static List<String> requireSettings(
      Path file, Optional<String> cluster, Map<String, String> ofUnit) {
    Map<String, String> variables = variables(file, ofUnit);
    AgentSettings.Cluster settings = AgentSettings.read(file).cluster(cluster);
    RepositorySettings unusedRepository = ClusterValues.repository(settings, variables);
    ClientOptions unusedLogin = ClusterValues.source(settings, variables);
    return settings.endpoints();
  }

  private static Map<String, String> variables(Path file, Map<String, String> ofUnit) {
    Map<String, String> variables = new HashMap<>(ofUnit);
    // The reader of units leaves the escapes of saved values as they are.
    variables.putAll(AgentVariables.beside(file, Map.of()).all());
    return variables;
  }

  private static MachineFinding describe(PausedRepair paused) throws IOException {
    return new MachineFinding(
        Kind.REPAIR_PAUSED,
        paused.cluster(),
        new Remark(
            "automatic repair of " + paused.member() + " is off, since a migration has not ended",
            "finish or abort the migration. If it can do neither, install the repair again",
            List.of(RecoveryRemedy.INSTALL_REPAIR)));
  }

  private Optional<MachineFinding> findLearners(PausedRepair paused) throws IOException {
    Optional<String> cluster = paused.cluster();
    List<String> learners = learnersOf(cluster);
    if (learners.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new MachineFinding(
            Kind.MIGRATION_LEARNER,
            cluster,
            new Remark(
                "the cluster has the learner "
                    + String.join(", ", learners)
                    + " while a migration has not ended, so etcd may refuse a rejoin",
                "finish or abort the migration. If it can do neither, remove the learner",
                List.of(RecoveryRemedy.REMOVE_MEMBER))));
  }

  private List<String> learnersOf(Optional<String> cluster) throws IOException {
    Optional<InstalledAgent> agent = InstalledAgent.find(machine);
    Path file = agent.map(InstalledAgent::settings).orElse(machine.resolve(AgentUnit.SETTINGS));
    Map<String, String> ofUnit = agent.map(InstalledAgent::variables).orElse(Map.of());
    try (EtcdConnection connection =
        EtcdConnection.open(
            ClusterValues.source(AgentSettings.read(file).cluster(cluster), variables(file, ofUnit))
                .withTimeouts(MEMBER_LIST_TIMEOUT, MEMBER_LIST_TIMEOUT))) {
      return connection.memberList().stream()
          .filter(member -> member.getIsLearner())
          .map(member -> (member.getName() + " (" + Long.toHexString(member.getID()) + ")").strip())
          .toList();
    } catch (LodestoneException e) {
      // The migration is reported anyway, and the backup reports a cluster that is down.
      LoggerFactory.getLogger(MachineCheck.class)
          .atDebug()
          .setCause(e)
          .log("cannot ask the cluster for its learners");
      return List.of();
    }
  }

  private Optional<MachineFinding> checkAgent() throws IOException, InterruptedException {
    if (!InstalledAgent.runsButIsDisabled(machine)) {
      return Optional.empty();
    }
    return Optional.of(
        new MachineFinding(
            Kind.AGENT_CANNOT_RESTART,
            Optional.empty(),
            new Remark(
                AgentUnit.UNIT + " runs, but is disabled, so backups stop at the next boot",
                "run 'systemctl enable " + AgentUnit.UNIT + "'",
                List.of())));
  }
}
