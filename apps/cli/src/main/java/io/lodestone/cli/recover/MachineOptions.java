package io.lodestone.cli.recover;

import io.lodestone.api.LodestoneException;
import io.lodestone.cli.option.ClusterChoice;
import io.lodestone.cli.option.CommaList;
import io.lodestone.cli.option.RemoteProgramOptions;
import io.lodestone.cli.option.UsageErrors;
import io.lodestone.cli.process.Program;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.ClusterLogin;
import io.lodestone.client.Credentials;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.machine.ssh.UnreachableHostsException;
import io.lodestone.restore.peers.MemberLogin;
import io.lodestone.restore.recover.Recovery;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.tls.SecretSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options for which machines and members {@code recover} works on, and how it reaches them. */
final class MachineOptions {

  @UsedBy({RecoverMode.RECOVER, RecoverMode.UNDO})
  @Option(
      names = "--hosts",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "[USER@]HOST",
      description =
          "recover these machines over ssh instead of this one; they become the whole"
              + " cluster, and need no credentials")
  private List<String> hosts = List.of();

  @Mixin private final RemoteProgramOptions remote = new RemoteProgramOptions();

  @UsedBy({RecoverMode.RECOVER, RecoverMode.UNDO, RecoverMode.REJOIN})
  @Option(
      names = "--map",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "OLD=NEW",
      description =
          "a host name or IP address that has changed; settings are rewritten, and certificates are issued from the kept CA")
  private List<String> map = List.of();

  @UsedBy({
    RecoverMode.RECOVER,
    RecoverMode.UNDO,
    RecoverMode.REJOIN,
    RecoverMode.REHEARSE,
    RecoverMode.STATEFUL_SET
  })
  @Option(
      names = "--no-agent",
      description =
          "make a copy of the cluster: start no backup agent, and leave the backup to the original")
  private boolean noAgent;

  @Option(
      names = "--installation",
      paramLabel = "kubeadm|UNIT|CONTAINER",
      description = "which member, if a machine has several")
  private Optional<String> installation = Optional.empty();

  @UsedBy({RecoverMode.RECOVER, RecoverMode.UNDO})
  @Option(
      names = "--initial-cluster",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "NAME=URL",
      description =
          "the members of the recovered cluster; default: those of the machines and the backup")
  private List<String> members = List.of();

  @UsedBy({
    RecoverMode.RECOVER,
    RecoverMode.UNDO,
    RecoverMode.REJOIN,
    RecoverMode.REHEARSE,
    RecoverMode.STATEFUL_SET
  })
  @Option(
      names = "--quorum-timeout",
      paramLabel = "TIME",
      description = "how long to wait for the other members; default: 30m")
  private Optional<Duration> quorumTimeout = Optional.empty();

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description =
          "a user with the root role, for the final verification; the password is read"
              + " from --password-file or LODESTONE_PASSWORD; default: the login in the agent's settings")
  private Optional<String> user = Optional.empty();

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "the file with that password")
  private Optional<Path> passwordFile = Optional.empty();

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description =
          "a client certificate on the member's machine, if the member's own is not valid"
              + " for client authentication")
  private Optional<Path> certificate = Optional.empty();

  @Option(names = "--key", paramLabel = "FILE", description = "its private key")
  private Optional<Path> key = Optional.empty();

  @UsedBy({RecoverMode.RECOVER, RecoverMode.UNDO, RecoverMode.REJOIN, RecoverMode.REHEARSE})
  @Option(
      names = "--replace-files",
      description =
          "also replace the certificates and settings that differ from the kept ones; copies are saved")
  private boolean replaceFiles;

  Recovery applyTo(Recovery recovery, CommandSpec command, Consumer<String> warnings)
      throws IOException, InterruptedException {
    if (replaceFiles) {
      recovery.replacingFiles();
    }
    recovery.mappingHosts(UsageErrors.in("--map", () -> HostMap.parse(map)));
    if (noAgent) {
      recovery.withoutAgents();
    }
    installation.ifPresent(recovery::ofInstallation);
    quorumTimeout.ifPresent(recovery::awaitingQuorum);
    if (!members.isEmpty()) {
      recovery.withMembers(InitialCluster.parse(String.join(",", members)).members());
    }
    return recovery
        .withLogin(login(Program.of(command).access(), warnings))
        .onHosts(remoteCommands(command));
  }

  /** Tries all machines, so that a failure can name those that are left. */
  private Map<String, List<String>> remoteCommands(CommandSpec command)
      throws IOException, InterruptedException {
    Map<String, List<String>> commands = new LinkedHashMap<>();
    List<String> lost = new ArrayList<>();
    for (String host : hosts) {
      try {
        commands.putAll(remote.prepare(command, List.of(host), "remote recover"));
      } catch (UnreachableHostsException e) {
        lost.add(host);
      }
    }
    if (!lost.isEmpty()) {
      throw UnreachableHostsException.inRecovery(lost, List.copyOf(commands.keySet()));
    }
    return commands;
  }

  Optional<Duration> quorumTimeout() {
    return quorumTimeout;
  }

  boolean startsAgent() {
    return !noAgent;
  }

  Optional<String> installation() {
    return installation;
  }

  /**
   * Completes the options from the selected settings. Each machine adds those that it has itself.
   */
  MemberLogin login(AccessResolver access, Consumer<String> warnings) {
    if (certificate.isPresent() != key.isPresent()) {
      throw new InvalidConfigException(
          "--cert and --key must be used together", "pass both or neither");
    }
    ClusterLogin login =
        ClusterChoice.withPasswordVariable(
            new ClusterLogin(user, "--user", passwordFile.map(SecretSource.InFile::new)),
            access.environment());
    ClusterAccess given =
        ClusterAccess.NONE
            .withLogin(login)
            .withTls(ClusterAccess.Tls.of(Optional.empty(), certificate, key));
    return MemberLogin.of(given.or(saved(access, warnings)), access.environment());
  }

  /** A saved login that cannot be read must not stop a recovery. */
  private ClusterAccess saved(AccessResolver access, Consumer<String> warnings) {
    try {
      ClusterAccess saved = access.named(ClusterAccess.NONE);
      Optional<Credentials> unused = saved.login().toCredentials(access.environment());
      boolean hasCertificate =
          hosts.isEmpty()
              && Stream.of(saved.tls().certificateFile(), saved.tls().keyFile())
                  .allMatch(file -> file.filter(Files::isReadable).isPresent());
      return hasCertificate ? saved : saved.withTls(ClusterAccess.Tls.NONE);
    } catch (LodestoneException e) {
      warnings.accept("continuing without the saved login: " + e.getMessage() + " " + e.hint());
      return ClusterAccess.NONE;
    }
  }
}
