package io.lodestone.relocation.host;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Maps;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.setup.LocalCluster;
import io.lodestone.client.EtcdConnection;
import io.lodestone.restore.machine.FileOwners;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.InstallationFinder;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.PemContents;
import io.lodestone.restore.machine.SystemdService;
import io.lodestone.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The member that a migration adds on this machine. It runs in the unit of etcd's package, with a
 * drop-in and a data directory of its own, so nothing that the machine had is overwritten.
 * Immutable.
 */
public final class NewMember {
  public static final String PKI = "/etc/etcd/pki/";
  private static final String VARIABLES = "/etc/etcd/member.env";
  private static final String SYSTEMCTL = "systemctl";

  /** A member with wrong settings exits sooner, and one with a large database takes longer. */
  private static final Duration START_WATCH = Duration.ofSeconds(30);

  private static final String DROP_IN =
      """
      # Written by 'lodestone migrate'. The member's settings are in %1$s.
      [Unit]
      After=network-online.target

      [Service]
      Environment=
      EnvironmentFile=
      EnvironmentFile=%1$s
      ExecStart=
      ExecStart=%2$s
      Restart=on-failure
      RestartSec=5
      TimeoutStartSec=infinity
      """;

  private final Machine machine;

  /**
   * What an undo puts back.
   *
   * @param files the names in {@link #PKI}
   */
  public record State(boolean enabled, boolean active, Set<String> files) {}

  /**
   * What the machine has.
   *
   * @param certificates those in {@link #PKI} that have their key beside them, in PEM, by file name
   * @param unitOptions those of its systemd unit, without the variables, which the drop-in clears
   */
  public record Facts(
      String hostName,
      String etcdVersion,
      State state,
      Map<String, String> certificates,
      Map<String, String> unitOptions) {}

  NewMember(Machine machine) {
    this.machine = machine;
  }

  public static String dataDirectory(String name) {
    return "/var/lib/etcd/" + name;
  }

  private Installation installation() throws IOException, InterruptedException {
    try {
      return new InstallationFinder(machine).find(Optional.empty());
    } catch (LodestoneException e) {
      throw withoutPackage(FailureText.reason(e));
    }
  }

  private SystemdService service() throws IOException, InterruptedException {
    Installation found = installation();
    if (found.kind() == Installation.Kind.SYSTEMD
        && found.member() instanceof SystemdService unit) {
      return unit;
    }
    throw withoutPackage("this machine has a member that is set up by " + found.kind());
  }

  private static LodestoneException withoutPackage(String found) {
    return new LodestoneException(
        found,
        "a new machine needs one systemd unit that runs etcd; on Debian: apt-get install etcd-server");
  }

  private Path program(SystemdService unit) throws IOException {
    return Path.of(unit.command(machine).get(0));
  }

  private Path dropIn(SystemdService unit) {
    return machine.resolve("/etc/systemd/system/" + unit.unit() + ".d/member.conf");
  }

  Facts facts() throws IOException, InterruptedException {
    SystemdService unit = service();
    Path etcd = program(unit);
    Map<String, String> certificates = new TreeMap<>();
    for (String name : List.of("server", "peer")) {
      Path certificate = machine.resolve(PKI + name + ".crt");
      if (Files.exists(certificate) && Files.exists(machine.resolve(PKI + name + ".key"))) {
        certificates.put(name + ".crt", PemContents.pem(PemFiles.certificates(certificate)));
      }
    }
    boolean enabled = machine.run(SYSTEMCTL, "is-enabled", "--", unit.unit()).exitCode() == 0;
    return new Facts(
        machine.hostName(),
        EtcdProgram.version(etcd, List.of())
            .orElseThrow(() -> withoutPackage(etcd + " --version has failed")),
        new State(enabled, unit.wanted(), machine.list(PKI)),
        certificates,
        Maps.filterKeys(unit.options(machine), name -> !name.matches("[A-Z\\d_]+|[a-z].*")));
  }

  SettingsUpgrade.Result upgrade(Map<String, String> settings)
      throws IOException, InterruptedException {
    return SettingsUpgrade.of(settings, program(service()));
  }

  void requireVacant(String name) throws IOException, InterruptedException {
    SystemdService unit = service();
    for (Path path :
        List.of(dropIn(unit), machine.resolve(VARIABLES), machine.resolve(dataDirectory(name)))) {
      if (Files.exists(path)) {
        throw new LodestoneException(
            path + " already exists",
            "if no cluster needs this machine's member, stop it and move that away");
      }
    }
    requireUnused(unit);
  }

  /** Debian's package starts an empty cluster of one, which may be stopped. */
  private void requireUnused(SystemdService unit) throws IOException, InterruptedException {
    if (!unit.wanted()) {
      return;
    }
    String hint = "if nothing needs it, run there: systemctl stop " + unit.unit();
    try (EtcdConnection etcd =
        EtcdConnection.open(LocalCluster.find(machine, Optional.empty()).member())) {
      if (etcd.revision() == 1 && etcd.memberList().size() == 1) {
        return;
      }
    } catch (LodestoneException e) {
      throw new LodestoneException(
          unit.unit() + " is running, and may be in use: " + e.getMessage(), hint, e);
    }
    throw new LodestoneException(unit.unit() + " is running, and has data or other members", hint);
  }

  /**
   * Configures and starts the member.
   *
   * @param files the content for {@link #PKI} in Base64, by name
   */
  void start(String name, Map<String, String> variables, Map<String, String> files)
      throws IOException, InterruptedException {
    SystemdService unit = service();
    Optional<String> user = installation().user();
    if (Files.notExists(dropIn(unit))) {
      requireUnused(unit);
      unit.stop(machine);
      writeFiles(files, user);
      MachineFiles.write(
          machine.resolve(VARIABLES), environmentFile(variables), MachineFiles.PUBLIC);
      MachineFiles.write(
          dropIn(unit), DROP_IN.formatted(VARIABLES, program(unit)), MachineFiles.PUBLIC);
    }
    if (!installation().dataDirectory().equals(dataDirectory(name))) {
      throw new LodestoneException(
          "another drop-in overrides " + dropIn(unit),
          "find it with 'systemctl cat " + unit.unit() + "', and remove it");
    }
    FileOwners.createDataDirectory(machine.resolve(dataDirectory(name)), user);
    machine.run(SYSTEMCTL, "enable", "--", unit.unit()).requireSuccess();
    unit.start(machine);
    watchStart(unit);
  }

  /** The member must also be able to read the certificates that the operator has put there. */
  private void writeFiles(Map<String, String> files, Optional<String> user) throws IOException {
    for (Map.Entry<String, String> file : files.entrySet()) {
      MachineFiles.write(
          machine.resolve(PKI + file.getKey()),
          Base64.getDecoder().decode(file.getValue()),
          MachineFiles.PRIVATE);
    }
    for (String name : machine.list(PKI)) {
      if (user.isPresent() && isMemberFile(name)) {
        FileOwners.setOwner(machine.resolve(PKI + name), user.get(), Optional.empty());
      }
    }
  }

  private static boolean isMemberFile(String name) {
    return name.matches("(server|peer)\\.(crt|key)|jwt\\.(pub|priv)")
        || OldMember.SHARED_FILES.containsValue(name);
  }

  private static String environmentFile(Map<String, String> variables) {
    return new TreeMap<>(variables)
        .entrySet().stream()
            .map(
                one ->
                    one.getKey()
                        + "=\""
                        + one.getValue().replaceAll("[\"\\\\$`]", "\\\\$0")
                        + "\"\n")
            .collect(Collectors.joining());
  }

  private void watchStart(SystemdService unit) throws IOException, InterruptedException {
    for (Stopwatch waited = Stopwatch.createStarted();
        waited.elapsed().compareTo(START_WATCH) < 0; ) {
      TimeUnit.SECONDS.sleep(1);
      List<String> state =
          machine
              .run(SYSTEMCTL, "show", "--property=ActiveState,NRestarts", "--", unit.unit())
              .output()
              .lines()
              .toList();
      if (state.contains("ActiveState=active")) {
        return;
      }
      if (state.contains("NRestarts=3") || state.contains("ActiveState=failed")) {
        throw new LodestoneException(
            "the new member keeps exiting. Its log ends with:\n" + unit.recentLog(machine),
            "fix the cause, for example in "
                + VARIABLES
                + ", and resume the migration; or abort it");
      }
    }
  }

  /** Puts the machine back as it was, but keeps the member's data under another name. */
  void remove(String name, State before) throws IOException, InterruptedException {
    SystemdService unit = service();
    if (Files.exists(dropIn(unit))) {
      unit.stop(machine);
      if (!before.enabled()) {
        machine.run(SYSTEMCTL, "disable", "--", unit.unit()).requireSuccess();
      }
      Path data = machine.resolve(dataDirectory(name));
      if (Files.exists(data)) {
        MachineFiles.move(
            data, data.resolveSibling(name + ".removed-" + Instant.now().getEpochSecond()));
      }
      MachineFiles.delete(dropIn(unit));
    }
    MachineFiles.delete(machine.resolve(VARIABLES));
    for (String file : machine.list(PKI)) {
      if (isMemberFile(file) && !before.files().contains(file)) {
        MachineFiles.delete(machine.resolve(PKI + file));
      }
    }
    machine.run(SYSTEMCTL, "daemon-reload").requireSuccess();
    if (before.active()) {
      unit.start(machine);
    }
  }
}
