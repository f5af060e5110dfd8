package io.lodestone.cli.replica;

import io.lodestone.cli.option.AcceptOption;
import io.lodestone.cli.option.AccessOptions;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.KeysetOption;
import io.lodestone.cli.option.PointInTime;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.cli.store.StoreCommand;
import io.lodestone.replica.Replica;
import io.lodestone.replica.ReplicaBuilder;
import io.lodestone.replica.ReplicaListener;
import io.lodestone.replica.ReplicaMode;
import io.lodestone.replica.Standby;
import io.lodestone.replica.StandbyBuilder;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.access.RepositoryRequest;
import io.lodestone.restore.access.ResolvedRepository;
import io.lodestone.restore.archive.RepositoryOrSnapshot;
import io.lodestone.settings.FilePaths;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.Unmatched;

/**
 * Implements {@code replica}, which keeps and serves a copy of a cluster, in the foreground. Its
 * subcommands work on such a copy.
 */
@Command(
    name = "replica",
    mixinStandardHelpOptions = true,
    description = {
      "Keeps a copy of a running cluster and serves it, until it is stopped (SIGTERM).",
      "Reads and watches are answered from the copy; writes are forwarded to the cluster.",
      "With --from-repository and --follow or --at, it is a standby, which needs only the backup.",
      "Its listeners are set by etcd's own flags: see lodestone store --help."
    },
    synopsisSubcommandLabel = "[COMMAND]",
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone replica --endpoints 10.0.0.1:2379,10.0.0.2:2379 --data-dir /var/lib/replica \\",
      "      --listen-client-urls http://0.0.0.0:2389",
      "  lodestone replica --endpoints https://etcd:2379 --cacert ca.pem --cert c.pem --key c.key \\",
      "      --data-dir /var/lib/replica --listen-client-urls https://0.0.0.0:2389 \\",
      "      --cert-file server.pem --key-file server.key",
      "  lodestone replica --mode raft --endpoints 10.0.0.1:2379,10.0.0.2:2379 \\",
      "      --data-dir /var/lib/replica --listen-client-urls http://0.0.0.0:2389 \\",
      "      --listen-peer-urls http://0.0.0.0:2390 --initial-advertise-peer-urls http://10.0.0.9:2390",
      "  lodestone replica --from-repository s3://backups/prod --follow --data-dir /var/lib/standby",
      "  lodestone replica --from-repository s3://backups/prod --delay 1h --data-dir /var/lib/delayed",
      "  lodestone replica --from-repository s3://backups/prod --at '10 minutes ago' --data-dir /tmp/past",
      "  lodestone replica status --replica 127.0.0.1:2389 --endpoints 10.0.0.1:2379",
      "  lodestone replica verify --replica 127.0.0.1:2389 --endpoints 10.0.0.1:2379"
    })
public final class ReplicaCommand implements Callable<Ending>, AccessOptions {

  private static final List<String> OF_PEERS =
      List.of("--listen-peer-urls", "--initial-advertise-peer-urls");

  private static final List<String> OF_CLUSTER =
      List.of("--endpoints", "--mode", "--forward", "--poll-interval");
  private static final ReplicaListener AS_STORE =
      new ReplicaListener() {
        @Override
        public void promoted() {
          StoreCommand.endOnLostThread();
        }
      };

  @Spec private CommandSpec command;

  @ParentCommand private Program program;

  @Mixin private final ClusterOptions source = new ClusterOptions();
  @Mixin private final KeysetOption keyset = new KeysetOption();
  @Mixin private final AcceptOption accept = new AcceptOption();

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "where the copy is kept; default: default.replica")
  private String dataDir = ReplicaBuilder.DEFAULT_DATA_DIR;

  @Option(
      names = "--listen-client-urls",
      paramLabel = "URLS",
      description =
          "where to serve, comma-separated, each with a port; default: http://127.0.0.1:2389")
  private String listen = ReplicaBuilder.DEFAULT_LISTEN_CLIENT_URLS;

  @Option(
      names = "--forward",
      arity = "0..1",
      paramLabel = "BOOLEAN",
      defaultValue = "true",
      fallbackValue = "true",
      description = {
        "forward writes to the cluster; default: true.",
        "--forward=false refuses them, as etcd's learners do"
      })
  private boolean forward = true;

  @Option(
      names = {"--poll-interval", "--look-interval"},
      paramLabel = "TIME",
      description =
          "how often to poll leases and compactions, which a watch does not report; default: 1s")
  private Duration pollInterval = ReplicaBuilder.DEFAULT_POLL_INTERVAL;

  @Option(
      names = "--verify-interval",
      paramLabel = "TIME",
      description =
          "how often to compare HashKV with the cluster's first endpoint, for example 1h; default: "
              + "never, since a member of etcd answers no writes meanwhile. For a standby, how often to prove the backup; default: 6h")
  private Optional<Duration> verifyInterval = Optional.empty();

  @Option(
      names = "--from-repository",
      paramLabel = "URI",
      converter = Converters.Repository.class,
      description =
          RepositoryOption.HELP
              + ". A standby serves this backup; any other replica takes only its first base from it")
  private Optional<String> fromRepository = Optional.empty();

  @Option(
      names = "--follow",
      description = "be a standby: follow the backup, with no connection to the cluster")
  private boolean follow;

  @Option(
      names = "--delay",
      paramLabel = "TIME",
      description = "be a standby that stays this far behind, for example 1h")
  private Optional<Duration> delay = Optional.empty();

  @Option(
      names = "--at",
      paramLabel = "REV|TIME",
      description = "serve the backup as it was at this revision or time, read-only")
  private Optional<PointInTime> at = Optional.empty();

  @Option(
      names = "--lineage",
      paramLabel = "NAME",
      description = "the history that a standby serves, if the repository has several")
  private Optional<String> lineage = Optional.empty();

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      converter = ModeConverter.class,
      description =
          "how to follow: watch (default), as any client does, with any number of replicas; or raft, "
              + "as a learner of a cluster of stock etcd, which then sends its log: one for each "
              + "cluster, and other members must reach --initial-advertise-peer-urls")
  private ReplicaMode mode = ReplicaBuilder.DEFAULT_MODE;

  /** etcd's flags, which the server reads itself. */
  @Unmatched private List<String> flags = new ArrayList<>();

  @Override
  public Ending call() throws IOException, InterruptedException {
    if (isStandby()) {
      return runStandby();
    }
    if (lineage.isPresent()) {
      throw misuse("--lineage is for a standby: add --follow, --delay or --at");
    }
    if (mode == ReplicaMode.RAFT) {
      requireFlagsOfPeers();
    }
    if (fromRepository.isEmpty() || Replica.isPromoted(FilePaths.parse(dataDir))) {
      return run(builder());
    }
    try (Repository repository = openRepository()) {
      return run(builder().fromRepository(repository));
    }
  }

  private Repository openRepository() throws IOException {
    ResolvedRepository from = program.access().repository().orElseThrow();
    return RepositoryOrSnapshot.at(from)
        .withKeyset(keyset.cipher())
        .open()
        .forCluster(from.cluster());
  }

  private Ending runStandby() throws IOException, InterruptedException {
    requireFlagsOfStandby();
    StandbyBuilder builder =
        Standby.builder(this::openRepository)
            .dataDir(dataDir)
            .listenClientUrls(listen)
            .flags(flags.toArray(String[]::new))
            .accepting(accept.consent())
            .listener(AS_STORE);
    lineage.ifPresent(builder::lineage);
    delay.ifPresent(builder::delay);
    at.map(PointInTime::target).ifPresent(builder::at);
    verifyInterval.ifPresent(builder::verifyInterval);
    Standby standby = builder.build();
    program.shutdown().onStop(standby::stop);
    standby.run();
    return Ending.COMPLETE;
  }

  private void requireFlagsOfStandby() {
    if (program.access().repository().isEmpty()) {
      throw misuse("a standby serves a backup: name it with --from-repository");
    }
    if (at.isPresent() && (follow || delay.isPresent())) {
      throw misuse("--at serves one moment: leave out --follow and --delay");
    }
    for (String option : OF_CLUSTER) {
      if (command.commandLine().getParseResult().hasMatchedOption(option)) {
        throw misuse("a standby has no connection to the cluster: leave out " + option);
      }
    }
  }

  private void requireFlagsOfPeers() {
    if (fromRepository.isPresent()) {
      throw misuse("--mode raft takes its base from the leader: leave out --from-repository");
    }
    for (String needed : OF_PEERS) {
      if (flags.stream().noneMatch(flag -> flag.startsWith(needed))) {
        throw misuse(
            "--mode raft needs "
                + needed
                + ", for example http://10.0.0.9:2390: other members talk"
                + " to a learner");
      }
    }
  }

  private ParameterException misuse(String what) {
    return new ParameterException(command.commandLine(), what);
  }

  private ReplicaBuilder builder() throws IOException {
    ReplicaBuilder builder =
        Replica.builder(source.toClientOptions())
            .dataDir(dataDir)
            .listenClientUrls(listen)
            .flags(flags.toArray(String[]::new))
            .mode(mode)
            .accepting(accept.consent())
            .listener(AS_STORE)
            .pollInterval(pollInterval);
    verifyInterval.ifPresent(builder::verifyInterval);
    return forward ? builder : builder.readOnly();
  }

  private Ending run(ReplicaBuilder builder) throws IOException, InterruptedException {
    Replica replica = builder.build();
    program.shutdown().onStop(replica::stop);
    replica.run();
    return Ending.COMPLETE;
  }

  static final class ModeConverter implements ITypeConverter<ReplicaMode> {
    @Override
    public ReplicaMode convert(String text) {
      return switch (text) {
        case "watch" -> ReplicaMode.WATCH;
        case "raft" -> ReplicaMode.RAFT;
        default -> throw new TypeConversionException("'" + text + "' is neither watch nor raft");
      };
    }
  }

  private boolean isStandby() {
    return follow || delay.isPresent() || at.isPresent();
  }

  @Override
  public RepositoryRequest repositoryRequest() {
    RepositoryRequest request = RepositoryRequest.optional(fromRepository);
    return isStandby() ? request : request.withoutSettings();
  }

  /** Its repository does not keep {@code LODESTONE_CLUSTER} from selecting a cluster. */
  @Override
  public boolean namesTarget() {
    return false;
  }
}
