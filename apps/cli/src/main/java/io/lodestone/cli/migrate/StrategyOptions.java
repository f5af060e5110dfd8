package io.lodestone.cli.migrate;

import io.lodestone.cli.option.CommaList;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.SshOptions;
import io.lodestone.client.ClusterAccess;
import io.lodestone.migrate.HashTiming;
import io.lodestone.relocation.MigrationSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options for how a migration moves and proves the data. */
@NullMarked
final class StrategyOptions {

  @Option(
      names = "--by-log",
      description =
          "with --to-data-dir: ship revisions to the new members' peer URLs as Raft"
              + " entries, which keeps up with any write rate; until the cutover they accept no"
              + " writes and expire no leases")
  private Optional<Boolean> byLog = Optional.empty();

  @Option(
      names = "--by-members",
      description =
          "replace members instead of building a new cluster: those in"
              + " --to-initial-cluster join the source one by one, and the old ones leave after"
              + " the cutover; writers never wait")
  private Optional<Boolean> byMembers = Optional.empty();

  @Option(
      names = "--hash",
      paramLabel = "WHEN",
      converter = Timing.class,
      description =
          "when to compare HashKV: in-fence (writers wait about a second per GiB),"
              + " after-cutover (only running digests are compared while they wait), or by-size"
              + " (the default; in-fence up to 2 MiB)")
  private Optional<HashTiming> hashTiming = Optional.empty();

  @Option(
      names = "--copy-users",
      description =
          "with --to-running: replace the destination's users, roles and passwords with"
              + " the source's; default: only if it has none, and would otherwise serve strangers")
  private Optional<Boolean> copyUsers = Optional.empty();

  @Option(
      names = "--to-peer-cacert",
      paramLabel = "FILE",
      description =
          "for --by-log and --by-members: the CA of the new members' peer ports; default: --to-cacert")
  private Optional<Path> peerCa = Optional.empty();

  @Option(
      names = "--to-peer-cert",
      paramLabel = "FILE",
      description = "the client certificate for those ports; default: --to-cert")
  private Optional<Path> peerCertificate = Optional.empty();

  @Option(
      names = "--to-peer-key",
      paramLabel = "FILE",
      description = "its private key; default: --to-key")
  private Optional<Path> peerKey = Optional.empty();

  @Option(
      names = "--hosts",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "[USER@]HOST",
      description =
          "instead of --start-command: the new members' hosts, in the order of"
              + " --to-initial-cluster; their data is copied there over ssh, and their systemd"
              + " units are started; with --by-members and --source-hosts, they are also configured, and API servers and backup agents are moved")
  private List<String> hosts = List.of();

  @Option(
      names = "--retire-command",
      paramLabel = "COMMAND",
      description =
          "the last step: a command that stops the source, or disconnects its clients for good")
  private Optional<String> retireCommand = Optional.empty();

  @Option(
      names = "--source-hosts",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "[USER@]HOST",
      description =
          "the last step: stop and disable the old members' systemd units on these hosts,"
              + " over ssh; their data stays")
  private List<String> sourceHosts = List.of();

  @Option(
      names = "--installation",
      paramLabel = "UNIT",
      description =
          "the old members' unit or container, if their machines have several; with --by-log and --hosts, the new members are set up with its settings")
  private Optional<String> installation = Optional.empty();

  @Mixin private final SshOptions ssh = new SshOptions();

  /** Reads the words of {@code --hash}. */
  static final class Timing implements ITypeConverter<HashTiming> {
    @Override
    public HashTiming convert(String text) throws Exception {
      return Converters.by(word -> MigrationSpec.constant(HashTiming.class, word)).convert(text);
    }
  }

  MigrationSpec.Method method(
      MigrationSpec.Method file, Optional<Boolean> lateSeed, Optional<Boolean> toRunning) {
    return new MigrationSpec.Method(
        byMembers.orElse(file.byMembers()),
        byLog.orElse(file.byLog()),
        lateSeed.orElse(file.lateSeed()),
        toRunning.orElse(file.toRunning()),
        copyUsers.or(file::copyUsers),
        hashTiming.or(file::hash));
  }

  MigrationSpec.Machines machines(MigrationSpec.Machines file) {
    return new MigrationSpec.Machines(
        hosts.isEmpty() ? file.hosts() : hosts,
        sourceHosts.isEmpty() ? file.sourceHosts() : sourceHosts,
        installation.or(file::installation),
        ssh.ssh().or(file::ssh),
        ssh.remoteCommand().or(file::remoteCommand),
        retireCommand.or(file::retireCommand));
  }

  ClusterAccess.Tls peerTls() {
    return ClusterAccess.Tls.of(peerCa, peerCertificate, peerKey);
  }
}
