package io.lodestone.relocation;

import com.google.common.base.Enums;
import com.google.common.net.HostAndPort;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.ClusterLogin;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.HashTiming;
import io.lodestone.migrate.MigrationBuilder;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.restore.InitialCluster;
import io.lodestone.settings.Booleans;
import io.lodestone.settings.Durations;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.ListenAddress;
import io.lodestone.settings.Lists;
import io.lodestone.settings.SettingsErrors;
import io.lodestone.settings.SettingsGroup;
import io.lodestone.settings.YamlFile;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The settings of a migration, as {@code migration.yaml} or a command's options give them. What is
 * empty has its default. Reads no secrets. Immutable.
 */
public record MigrationSpec(
    ClusterAccess source,
    Destination destination,
    Method method,
    MigrationOptions.Hooks hooks,
    Machines machines,
    Cutover cutover,
    Run run) {
  public static final MigrationSpec EMPTY = SettingsGroup.read(Map.of(), MigrationSpec::read);

  /**
   * The new cluster. What its access lacks is taken from the source's.
   *
   * @param initialCluster each member as {@code NAME=URL}
   */
  public record Destination(
      ClusterAccess access,
      ClusterAccess.Tls peerTls,
      List<String> initialCluster,
      Optional<String> token,
      Optional<Path> dataDir,
      Optional<Path> storeDir) {
    private static Destination read(SettingsGroup group) {
      return new Destination(
          readAccess(group),
          files(group, "to-peer-"),
          list(group, "to-initial-cluster"),
          group.text("to-initial-cluster-token"),
          path(group, "to-data-dir"),
          path(group, "to-store-dir"));
    }

    /** Parses the new members. Fails with a hint if they are malformed. */
    public ClusterSpec cluster() {
      return InitialCluster.parse(token.orElse("etcd-cluster"), initialCluster);
    }

    /** Returns none if the settings name none. */
    public List<MemberSpec> members() {
      return initialCluster.isEmpty() ? List.of() : cluster().members();
    }

    public static ClusterAccess readAccess(SettingsGroup group) {
      return new ClusterAccess(
          ClusterAccess.readEndpoints(group, "to-endpoints"),
          files(group, "to-"),
          readLogin(group),
          Optional.empty());
    }

    public static ClusterLogin readLogin(SettingsGroup group) {
      return ClusterLogin.readAsOptions(group, "to-user", "to-password-file", Optional.empty());
    }

    private static ClusterAccess.Tls files(SettingsGroup group, String prefix) {
      return ClusterAccess.Tls.of(
          path(group, prefix + "cacert"),
          path(group, prefix + "cert"),
          path(group, prefix + "key"));
    }

    private void write(Settings to) {
      access.toSettings().forEach((name, value) -> to.put("to-" + name, value));
      ClusterAccess.NONE
          .withTls(peerTls)
          .toSettings()
          .forEach((name, value) -> to.put("to-peer-" + name, value));
      to.put("to-initial-cluster", initialCluster)
          .put("to-initial-cluster-token", token)
          .put("to-data-dir", dataDir)
          .put("to-store-dir", storeDir);
    }
  }

  /** How the data are moved and proved. */
  public record Method(
      boolean byMembers,
      boolean byLog,
      boolean lateSeed,
      boolean toRunning,
      Optional<Boolean> copyUsers,
      Optional<HashTiming> hash) {
    private static Method read(SettingsGroup group) {
      return new Method(
          isOn(group, "by-members"),
          isOn(group, "by-log"),
          isOn(group, "late-seed"),
          isOn(group, "to-running"),
          group.value("copy-users", Booleans::required),
          group.value("hash", text -> constant(HashTiming.class, text)));
    }

    private void write(Settings to) {
      to.putIf("by-members", byMembers)
          .putIf("by-log", byLog)
          .putIf("late-seed", lateSeed)
          .putIf("to-running", toRunning)
          .put("copy-users", copyUsers)
          .put("hash", hash.map(MigrationSpec::word));
    }
  }

  /** The old and new members' machines, and how they are reached. */
  public record Machines(
      List<String> hosts,
      List<String> sourceHosts,
      Optional<String> installation,
      Optional<String> ssh,
      Optional<String> remoteCommand,
      Optional<String> retireCommand) {
    private static Machines read(SettingsGroup group) {
      return new Machines(
          list(group, "hosts"),
          list(group, "source-hosts"),
          group.text("installation"),
          group.text("ssh"),
          group.text("remote-command"),
          group.text("retire-command"));
    }

    private void write(Settings to) {
      to.put("hosts", hosts)
          .put("source-hosts", sourceHosts)
          .put("installation", installation)
          .put("ssh", ssh)
          .put("remote-command", remoteCommand)
          .put("retire-command", retireCommand);
    }
  }

  /** How the clients are moved. */
  public record Cutover(
      Optional<FenceKind> fence,
      List<String> proxies,
      Optional<Path> proxyTokenFile,
      Optional<Boolean> keepRollback,
      Optional<Duration> leaseGrace,
      boolean whenSteady) {
    private static Cutover read(SettingsGroup group) {
      return new Cutover(
          group.value("fence", text -> constant(FenceKind.class, text)),
          list(group, "proxies"),
          path(group, "proxy-token-file"),
          group.value(group.either("keep-rollback", "keep-way-back"), Booleans::required),
          group.value("lease-grace", Durations::positive),
          isOn(group, "cutover-when-steady"));
    }

    private void write(Settings to) {
      to.put("fence", fence.map(MigrationSpec::word))
          .put("proxies", proxies)
          .put("proxy-token-file", proxyTokenFile)
          .put("keep-rollback", keepRollback)
          .put("lease-grace", leaseGrace.map(Durations::text))
          .putIf("cutover-when-steady", whenSteady);
    }

    public FenceKind fenceKind() {
      return fence.orElse(MigrationBuilder.DEFAULT_FENCE);
    }
  }

  /** The process that runs the migration. */
  public record Run(
      Optional<Path> directory,
      Optional<Duration> timeout,
      Optional<Duration> pollInterval,
      Optional<InetSocketAddress> listen,
      Consent accept) {
    private static Run read(SettingsGroup group) {
      return new Run(
          path(group, "dir"),
          group.value(group.either("timeout", "patience"), Durations::positive),
          group.value(group.either("poll-interval", "look-interval"), Durations::positive),
          group.value("listen", ListenAddress::parse),
          new Consent(
              Set.copyOf(
                  group.values("accept", Run::harms).stream().flatMap(List::stream).toList())));
    }

    private void write(Settings to) {
      to.put("dir", directory)
          .put("timeout", timeout.map(Durations::text))
          .put("poll-interval", pollInterval.map(Durations::text))
          .put(
              "listen",
              listen.map(at -> HostAndPort.fromParts(at.getHostString(), at.getPort()).toString()))
          .put("accept", accept.accepted().stream().sorted().map(Harm.Kind::label).toList());
    }

    private static List<Harm.Kind> harms(String text) {
      return Lists.parse(text).stream().map(label -> constant(Harm.Kind.class, label)).toList();
    }

    public Path directoryOrDefault() {
      return directory.orElse(MigrationBuilder.DEFAULT_DIRECTORY);
    }

    public Duration timeoutOrDefault() {
      return timeout.orElse(MigrationBuilder.DEFAULT_TIMEOUT);
    }
  }

  /**
   * Reads a file. Fails with all its mistakes, each with its line.
   *
   * @param others reads the settings that are the caller's own
   */
  public static MigrationSpec read(Path file, Consumer<SettingsGroup> others) {
    SettingsErrors mistakes = new SettingsErrors(file);
    SettingsGroup group = SettingsGroup.of(new YamlFile(file), mistakes);
    MigrationSpec spec = read(group);
    others.accept(group);
    group.checkNames();
    mistakes.check();
    return spec;
  }

  private static MigrationSpec read(SettingsGroup group) {
    return new MigrationSpec(
        ClusterAccess.readAsOptions(group),
        Destination.read(group),
        Method.read(group),
        new MigrationOptions.Hooks(
            group.text("start-command"),
            group.text("stop-command"),
            group.text("fence-command"),
            group.text("unfence-command"),
            group.text("cutover-command"),
            group.text("rollback-command")),
        Machines.read(group),
        Cutover.read(group),
        Run.read(group));
  }

  /**
   * Returns the settings that {@link #read} reads, without passwords and without those that are not
   * set.
   */
  public Map<String, Object> toSettings() {
    Settings to = new Settings(source.toSettings());
    destination.write(to);
    method.write(to);
    machines.write(to);
    to.put("start-command", hooks.start())
        .put("stop-command", hooks.stop())
        .put("fence-command", hooks.fence())
        .put("unfence-command", hooks.unfence())
        .put("cutover-command", hooks.cutover())
        .put("rollback-command", hooks.rollback());
    cutover.write(to);
    run.write(to);
    return to.values();
  }

  /** Fails with a hint if the settings do not fit together. */
  public void check() {
    MigrationRules.check(this);
  }

  /** Returns a sentence for each setting that has no effect. */
  public List<String> warnings() {
    return UnusedOptions.of(this);
  }

  public MigrationSpec withSource(ClusterAccess other) {
    return new MigrationSpec(other, destination, method, hooks, machines, cutover, run);
  }

  /** Whether the migration itself configures the new machines, and moves what it knows. */
  public boolean changesMachines() {
    return !machines.hosts().isEmpty()
        && (method.byMembers() || (method.byLog() && machines.installation().isPresent()));
  }

  /** Parses a word such as {@code in-fence}. Fails with a hint that lists the others. */
  public static <E extends Enum<E>> E constant(Class<E> type, String text) {
    return Enums.getIfPresent(type, text.strip().toUpperCase(Locale.ROOT).replace('-', '_'))
        .toJavaUtil()
        .orElseThrow(
            () ->
                new InvalidConfigException(
                    "'"
                        + text
                        + "' must be one of "
                        + EnumSet.allOf(type).stream()
                            .map(MigrationSpec::word)
                            .collect(Collectors.joining(", ")),
                    "write one of these words"));
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static Optional<Path> path(SettingsGroup group, String setting) {
    return group.value(setting, FilePaths::parse);
  }

  private static boolean isOn(SettingsGroup group, String setting) {
    return group.value(setting, Booleans::required).orElse(false);
  }

  private static List<String> list(SettingsGroup group, String setting) {
    return group.values(setting, Lists::parse).stream().flatMap(List::stream).toList();
  }

  /** Collects the settings that are set. */
  private record Settings(Map<String, Object> values) {
    @CanIgnoreReturnValue
    Settings put(String name, Object value) {
      if (value instanceof Optional<?> optional) {
        optional.ifPresent(present -> values.put(name, present));
      } else if (!value.equals(List.of())) {
        values.put(name, value);
      }
      return this;
    }

    @CanIgnoreReturnValue
    Settings putIf(String name, boolean on) {
      return on ? put(name, true) : this;
    }
  }
}
