package io.lodestone.restore.machine.systemd;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Maps;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Hardening;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.MemberInstaller;
import io.lodestone.restore.machine.os.SystemUsers;
import io.lodestone.restore.machine.os.Systemctl;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.restore.root.FileOwners;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.settings.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs a new member in a systemd unit, with a drop-in and a data directory of its own. Writes the
 * unit and creates its user if the machine has none. Immutable.
 *
 * @param command the path or name of etcd
 * @param user empty for root
 */
public record UnitInstaller(Machine machine, String unit, String command, Optional<String> user)
    implements MemberInstaller {
  public static final String OWN_UNIT = "etcd.service";
  private static final String OWN_USER = "etcd";
  private static final String OPEN_FILES = "65536";
  private static final String VARIABLES = "/etc/etcd/member.env";
  private static final String INITIAL_CLUSTER = "ETCD_INITIAL_CLUSTER";
  private static final Pattern MEMBER_FILE =
      Pattern.compile(
          "(server|peer)\\.(crt|key)|(peer-)?ca\\.crt|(client|peer)\\.crl|jwt\\.(pub|priv)");

  /** A member with wrong settings exits sooner, and one with a large database takes longer. */
  private static final Duration START_WATCH = Duration.ofSeconds(30);

  private static final String UNIT =
      """
      # Written by 'lodestone migrate'.
      [Unit]
      Description=etcd
      Wants=network-online.target

      [Service]
      Type=notify
      User=%s
      ExecStart=%s
      LimitNOFILE=%s

      [Install]
      WantedBy=multi-user.target
      """;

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

  public static UnitInstaller onBareMachine(Machine machine) {
    return new UnitInstaller(machine, OWN_UNIT, "etcd", Optional.of(OWN_USER));
  }

  static UnitInstaller replacing(Machine machine, MemberDescription unused) {
    return new UnitInstaller(
        machine, unused.name(), unused.program().orElseThrow(), unused.installation().user());
  }

  private Path unitFile() {
    return machine.resolve(UnitFile.FOLDER + unit);
  }

  private Path dropIn() {
    return machine.resolve(UnitFile.FOLDER + unit + ".d/member.conf");
  }

  private SystemdService service() {
    return new SystemdService(unit, Optional.empty(), true);
  }

  private boolean lacksUnit() throws IOException {
    return UnitFile.read(machine, unit).isEmpty();
  }

  private boolean lacksUser() throws IOException {
    return user.isPresent() && !new SystemUsers(machine).hasUser(user.get());
  }

  @Override
  public State state() throws IOException, InterruptedException {
    Systemctl systemctl = new Systemctl(machine);
    return new State(
        systemctl.isEnabled(unit),
        systemctl.isActive(unit),
        machine.list(PKI),
        lacksUnit(),
        lacksUser());
  }

  @Override
  public Path program() {
    return (command.contains("/") ? machine.find(command) : machine.program(command))
        .orElseThrow(
            () ->
                new LodestoneException(
                    machine.hostName() + " has no program " + command,
                    "copy etcd of the cluster's release to "
                        + (command.contains("/") ? command : "/usr/local/bin")
                        + " there"));
  }

  @Override
  public Map<String, String> serviceOptions() throws IOException {
    // The drop-in clears the unit's variables.
    return lacksUnit()
        ? Map.of("LimitNOFILE", OPEN_FILES)
        : Maps.filterKeys(
            UnitFile.options(machine, unit), name -> !name.matches("[A-Z\\d_]+|[a-z].*"));
  }

  /** The machine's own unit keeps what it sets, and nothing may hide etcd's program. */
  @Override
  public Hardening applicable(Hardening old) throws IOException {
    Set<String> omitted = new HashSet<>(UnitFile.hardening(machine, unit).options().keySet());
    if (programPath().matches("/(home|root|run/user)/.*")) {
      omitted.add("ProtectHome");
    }
    if (programPath().matches("(/var)?/tmp/.*")) {
      omitted.add("PrivateTmp");
    }
    return old.without(omitted::contains);
  }

  private String programPath() {
    return "/" + machine.root().relativize(program());
  }

  @Override
  public void requireVacant(String name) throws IOException {
    for (Path path :
        List.of(
            dropIn(),
            machine.resolve(VARIABLES),
            machine.resolve(MemberInstaller.dataDirectory(name)))) {
      if (Files.exists(path)) {
        throw new LodestoneException(
            path + " already exists",
            "if no cluster needs this machine's member, stop it and move that away");
      }
    }
    if (lacksUnit() && Files.exists(unitFile(), LinkOption.NOFOLLOW_LINKS)) {
      throw new LodestoneException(unit + " is masked or has no command", "remove " + unitFile());
    }
    if (lacksUser() && !new SystemUsers(machine).canCreate()) {
      throw new LodestoneException(
          machine.hostName() + " has neither the user " + user.orElseThrow() + " nor useradd",
          "create that user");
    }
  }

  @Override
  public boolean isInstalled() {
    return Files.exists(dropIn());
  }

  @Override
  public void install(
      String name, Map<String, String> variables, Map<String, String> files, Hardening old)
      throws IOException, InterruptedException {
    if (!isInstalled()) {
      service().stop(machine);
      if (user.isPresent()) {
        new SystemUsers(machine).createUser(user.get());
      }
      writeFiles(files);
      writeSettings(variables, hardeningText(applicable(old), name));
    }
    String data = MemberInstaller.dataDirectory(name);
    if (!SystemdPlatform.memberOf(machine, unit).installation().dataDirectory().equals(data)) {
      throw new LodestoneException(
          "another drop-in overrides " + dropIn(),
          "find it with 'systemctl cat " + unit + "', and remove it");
    }
    FileOwners.createDataDirectory(machine.resolve(data), user);
    new Systemctl(machine).enable(unit);
  }

  /** The member must also be able to read the certificates that the operator has put there. */
  private void writeFiles(Map<String, String> files) throws IOException {
    for (Map.Entry<String, String> file : files.entrySet()) {
      RootFiles.write(
          machine.resolve(PKI + file.getKey()),
          Base64.getDecoder().decode(file.getValue()),
          RootFiles.PRIVATE);
    }
    if (user.isPresent()) {
      for (String name : memberFiles()) {
        FileOwners.setOwner(machine.resolve(PKI + name), user.get(), Optional.empty());
      }
    }
  }

  private List<String> memberFiles() throws IOException {
    return machine.list(PKI).stream().filter(MEMBER_FILE.asMatchPredicate()).toList();
  }

  /** The drop-in comes last, since it shows that all else is in place. */
  private void writeSettings(Map<String, String> variables, String hardening) throws IOException {
    String etcd = programPath();
    StringBuilder text = new StringBuilder();
    new TreeMap<>(variables).forEach((name, value) -> text.append(assignment(name, value)));
    RootFiles.write(machine.resolve(VARIABLES), text.toString(), RootFiles.PUBLIC);
    if (lacksUnit()) {
      RootFiles.write(unitFile(), UNIT.formatted(OWN_USER, etcd, OPEN_FILES), RootFiles.PUBLIC);
    }
    RootFiles.write(dropIn(), DROP_IN.formatted(VARIABLES, etcd) + hardening, RootFiles.PUBLIC);
  }

  /**
   * Adds what the new member needs, since the old one may have had other paths and another type.
   */
  private static String hardeningText(Hardening hardening, String member) {
    StringBuilder text = new StringBuilder();
    new TreeMap<>(hardening.options())
        .forEach((name, values) -> values.forEach(value -> text.append(name + "=" + value + "\n")));
    if (hardening.last("ProtectSystem").equals("strict")) {
      // A recovery or a repair replaces the data directory, so this names the one above it.
      text.append(
          "ReadWritePaths=-" + Path.of(MemberInstaller.dataDirectory(member)).getParent() + "\n");
    }
    if (!hardening.last("RestrictAddressFamilies").isEmpty()) {
      text.append("RestrictAddressFamilies=AF_UNIX\n"); // etcd tells systemd that it is ready
    }
    return text.isEmpty() ? "" : "# The hardening of the old member's unit.\n" + text;
  }

  private static String assignment(String name, String value) {
    return name + "=\"" + value.replaceAll("[\"\\\\$`]", "\\\\$0") + "\"\n";
  }

  @Override
  public void start() throws IOException, InterruptedException {
    service().start(machine);
    Systemctl systemctl = new Systemctl(machine);
    for (Stopwatch waited = Stopwatch.createStarted();
        waited.elapsed().compareTo(START_WATCH) < 0; ) {
      TimeUnit.SECONDS.sleep(1);
      String state = systemctl.property(unit, "ActiveState");
      if (state.equals("active")) {
        return;
      }
      if (state.equals("failed") || systemctl.property(unit, "NRestarts").equals("3")) {
        throw new LodestoneException(
            "the new member keeps exiting. Its log ends with:\n" + service().recentLog(machine),
            "fix the cause, for example in "
                + VARIABLES
                + ", and resume the migration; or abort it");
      }
    }
  }

  @Override
  public void setInitialCluster(String members) throws IOException {
    Path file = machine.resolve(VARIABLES);
    RootFiles.write(
        file,
        TextFile.read(file)
            .replaceAll(
                "(?m)^" + INITIAL_CLUSTER + "=.*\\R?",
                Matcher.quoteReplacement(assignment(INITIAL_CLUSTER, members))),
        RootFiles.PUBLIC);
  }

  @Override
  public void uninstall(String name, State before) throws IOException, InterruptedException {
    Systemctl systemctl = new Systemctl(machine);
    if (isInstalled()) {
      service().stop(machine);
      if (!before.enabled()) {
        systemctl.disable(unit);
      }
      Path data = machine.resolve(MemberInstaller.dataDirectory(name));
      if (Files.exists(data)) {
        release(data, before);
        RootFiles.moveDurably(
            data, data.resolveSibling(name + ".removed-" + Instant.now().getEpochSecond()));
      }
      RootFiles.deleteDurably(machine.resolve(InstallationRecord.pathOf(unit)));
      RootFiles.deleteDurably(dropIn());
    }
    RootFiles.deleteDurably(machine.resolve(VARIABLES));
    for (String file : memberFiles()) {
      if (before.files().contains(file)) {
        release(machine.resolve(PKI + file), before);
      } else {
        RootFiles.deleteDurably(machine.resolve(PKI + file));
      }
    }
    if (before.lacksService()) {
      RootFiles.deleteDurably(unitFile());
    }
    if (before.lacksUser() && user.isPresent()) {
      new SystemUsers(machine).deleteUser(user.get());
    }
    systemctl.reload();
    if (before.active()) {
      service().start(machine);
    }
  }

  /** The id of a deleted user may be given to another one, who must not get its files. */
  private static void release(Path path, State before) throws IOException {
    if (before.lacksUser()) {
      FileOwners.setOwner(path, "root", Optional.empty());
    }
  }
}
