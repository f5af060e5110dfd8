package io.lodestone.cli.replica;

import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.KeysetOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.cli.process.Program;
import io.lodestone.replica.Replica;
import io.lodestone.replica.ReplicaBuilder;
import io.lodestone.replica.ReplicaMode;
import io.lodestone.repository.Repository;
import io.lodestone.repository.objects.ObjectStores;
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
      "  lodestone replica status --replica 127.0.0.1:2389 --endpoints 10.0.0.1:2379",
      "  lodestone replica verify --replica 127.0.0.1:2389 --endpoints 10.0.0.1:2379"
    })
public final class ReplicaCommand implements Callable<Integer> {

  private static final List<String> OF_PEERS =
      List.of("--listen-peer-urls", "--initial-advertise-peer-urls");

  @Spec private CommandSpec command;

  @ParentCommand private Program program;

  @Mixin private final ClusterOptions source = new ClusterOptions();
  @Mixin private final KeysetOption keyset = new KeysetOption();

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
              + "never, since a member of etcd answers no writes meanwhile")
  private Optional<Duration> verifyInterval = Optional.empty();

  @Option(
      names = "--from-repository",
      paramLabel = "URI",
      converter = Converters.Repository.class,
      description = {
        "take the first base from these backups, and only later changes from the cluster; the address is",
        RepositoryOption.HELP
      })
  private Optional<String> fromRepository = Optional.empty();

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
  public Integer call() throws IOException, InterruptedException {
    if (mode == ReplicaMode.RAFT) {
      requireFlagsOfPeers();
    }
    if (fromRepository.isEmpty()) {
      return run(builder());
    }
    try (Repository repository =
        Repository.open(ObjectStores.open(fromRepository.get()), keyset.cipher())) {
      return run(builder().fromRepository(repository));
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
            .pollInterval(pollInterval);
    verifyInterval.ifPresent(builder::verifyInterval);
    return forward ? builder : builder.readOnly();
  }

  private int run(ReplicaBuilder builder) throws IOException, InterruptedException {
    Replica replica = builder.build();
    program.shutdown().onStop(replica::stop);
    replica.run();
    return ExitCodes.DONE;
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
}
