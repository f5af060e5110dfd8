package io.lodestone.cli.migrate;

import com.google.common.base.Enums;
import io.lodestone.api.BuildInfo;
import io.lodestone.api.ShellWords;
import io.lodestone.cli.option.CommaList;
import io.lodestone.cli.option.SshOptions;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.TlsOptions;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.HashTiming;
import io.lodestone.migrate.MigrationBuilder;
import io.lodestone.migrate.MigrationStrategy;
import io.lodestone.relocation.Hosts;
import io.lodestone.relocation.Layout;
import io.lodestone.relocation.LayoutFinder;
import io.lodestone.relocation.SshHosts;
import io.lodestone.restore.machine.MemberDelivery;
import io.lodestone.restore.machine.MemberRetirement;
import io.lodestone.restore.machine.RemoteProgram;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options for how a migration moves and proves the data. */
@NullMarked
final class StrategyOptions {
  private static final Logger LOG = LoggerFactory.getLogger(StrategyOptions.class);

  @Option(
      names = "--by-log",
      description =
          "with --to-data-dir: ship revisions to the new members' peer URLs as Raft"
              + " entries, which keeps up with any write rate; until the cutover they accept no"
              + " writes and expire no leases")
  private boolean byLog;

  @Option(
      names = "--by-members",
      description =
          "replace members instead of building a new cluster: those in"
              + " --to-initial-cluster join the source one by one, and the old ones leave after"
              + " the cutover; writers never wait")
  private boolean byMembers;

  @Option(
      names = "--hash",
      paramLabel = "WHEN",
      converter = Timing.class,
      description =
          "when to compare HashKV: in-fence (writers wait about a second per GiB),"
              + " after-cutover (only running digests are compared while they wait), or by-size"
              + " (the default; in-fence up to 2 MiB)")
  private HashTiming hashTiming = MigrationStrategy.DEFAULT.hashTiming();

  @Option(
      names = "--copy-users",
      description =
          "with --to-running: replace the destination's users, roles and passwords with"
              + " the source's")
  private boolean copyUsers;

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
    public HashTiming convert(String text) {
      return Enums.getIfPresent(
              HashTiming.class, text.strip().toUpperCase(Locale.ROOT).replace('-', '_'))
          .toJavaUtil()
          .orElseThrow(
              () ->
                  new TypeConversionException(
                      "'" + text + "' must be in-fence, after-cutover or by-size"));
    }
  }

  boolean replacesMembers() {
    return byMembers;
  }

  /** Whether the destination's data must be those of etcd, and be written before the fence. */
  boolean needsEarlySeed() {
    return byLog || (!hosts.isEmpty() && !byMembers);
  }

  int hosts() {
    return hosts.size();
  }

  /** Whether the migration itself configures the new machines, and moves what it knows. */
  boolean changesMachines() {
    return !hosts.isEmpty() && (byMembers || (byLog && installation.isPresent()));
  }

  Optional<String> installation() {
    return installation;
  }

  boolean hasSourceHosts() {
    return !sourceHosts.isEmpty();
  }

  Hosts connect(Duration timeout) {
    return new SshHosts(host -> programOn(host).command("migrate receive --serve"), timeout);
  }

  /** Copies this program to a machine that lacks this build. */
  private RemoteProgram programOn(String host) throws IOException, InterruptedException {
    // A migration outlives its terminal, so its connections must too.
    RemoteProgram program = ssh.programOn(host).ignoringHangup();
    return RemoteProgram.installedFolder().isEmpty()
        ? program
        : program.withBuild(
            "lodestone " + BuildInfo.current(),
            step -> LOG.atInfo().addKeyValue("host", host).log("copying Lodestone to /opt"));
  }

  Layout findLayout(LayoutFinder finder) throws IOException, InterruptedException {
    return finder.find(sourceHosts, hosts);
  }

  Layout layout(ClientOptions source, List<MemberSpec> members, List<Endpoint> endpoints) {
    return new Layout(
        source,
        sourceHosts,
        IntStream.range(0, hosts.size())
            .mapToObj(
                i ->
                    new Layout.Target(
                        hosts.get(i),
                        members.get(i).name(),
                        URI.create(members.get(i).peerUrls().get(0)),
                        URI.create(endpoints.get(i).toString())))
            .toList(),
        installation,
        /* newCluster= */ !byMembers);
  }

  void applyRetirement(MigrationBuilder migration, ClientOptions destination) {
    retireCommand.ifPresent(migration::retireCommand);
    if (!sourceHosts.isEmpty() && !changesMachines()) {
      migration.retirement(
          () -> {
            List<String> inUse;
            try (EtcdConnection cluster = EtcdConnection.open(destination)) {
              inUse =
                  cluster.memberList().stream()
                      .flatMap(member -> member.getPeerURLsList().stream())
                      .toList();
            }
            for (String host : sourceHosts) {
              MemberRetirement.request(
                  host,
                  programOn(host)
                      .command(
                          "migrate receive --calls"
                              + installation
                                  .map(name -> " --installation " + ShellWords.quote(name))
                                  .orElse("")),
                  inUse);
            }
          });
    }
  }

  void applyTo(MigrationBuilder migration, List<MemberSpec> members, TlsOptions ofClients) {
    migration.hashTiming(hashTiming);
    if (byLog) {
      migration.byLog();
    }
    if (byLog || peerCa.isPresent() || peerCertificate.isPresent() || peerKey.isPresent()) {
      migration.peerTls(
          new TlsOptions(
              peerCa.or(ofClients::caFile),
              peerCertificate.or(ofClients::certificateFile),
              peerKey.or(ofClients::keyFile),
              Optional.empty(),
              false));
    }
    if (byMembers) {
      migration.byMembers(members);
    }
    if (copyUsers) {
      migration.copyUsers();
    }
    if (!hosts.isEmpty() && !byMembers) {
      migration.hosts(
          (member, directory) -> {
            String host = hosts.get(members.indexOf(member));
            MemberDelivery.send(
                host, programOn(host).command("migrate receive --calls"), member, directory);
          });
    }
  }
}
