package io.lodestone.cli.proxy;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.lodestone.cli.option.AcceptOption;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.UsageErrors;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.cli.process.ProgramLogging;
import io.lodestone.proxy.ProxyConfig;
import io.lodestone.proxy.ProxyServer;
import io.lodestone.proxy.kv.CacheSettings;
import io.lodestone.proxy.members.ResolverSettings;
import io.lodestone.proxy.traffic.ClientLimit;
import io.lodestone.tls.ReloadingSecret;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Implements {@code proxy}, which runs a proxy in the foreground. */
@Command(
    name = "proxy",
    mixinStandardHelpOptions = true,
    description = {
      "Protects a cluster from its clients: coalesces watches, lease renewals and"
          + " reads, and meters and limits requests.",
      "Accepts the flags of 'etcd grpc-proxy start'. Runs until it is stopped (SIGTERM)."
    },
    synopsisSubcommandLabel = "[COMMAND]",
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone proxy --endpoints 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379 --listen-addr 0.0.0.0:23790",
      "  lodestone proxy --namespace /tenant-a --max-requests-per-second 500 --max-range-keys 10000",
      "  lodestone inspect requests --endpoints 127.0.0.1:23790"
    })
public final class ProxyCommand implements Callable<Ending> {

  @Spec private CommandSpec command;
  @ParentCommand private Program program;

  @Parameters(
      arity = "0..1",
      paramLabel = "start",
      description = "optional; accepted for compatibility with etcd's proxy")
  private Optional<String> start = Optional.empty();

  @Mixin private final ProxyUpstreamOptions upstream = new ProxyUpstreamOptions();
  @Mixin private final ProxyListenOptions listening = new ProxyListenOptions();
  @Mixin private final AcceptOption accept = new AcceptOption();

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description =
          "directory for a generated certificate and the record of a switch; default:"
              + " default.proxy")
  private Path dataDir = Path.of("default.proxy");

  @Option(
      names = "--namespace",
      paramLabel = "PREFIX",
      description = "prefix to add to all keys, and to the names of locks and elections")
  private String namespace = "";

  @Option(
      names = "--advertise-client-url",
      paramLabel = "ADDRESS",
      description =
          "the URL to show in the member list; '' lists the cluster's members; default:"
              + " the listen address")
  private Optional<String> advertised = Optional.empty();

  @Option(
      names = "--resolver-prefix",
      paramLabel = "PREFIX",
      description =
          "register under this prefix, and list all proxies registered there as the members")
  private String resolverPrefix = "";

  @Option(
      names = "--resolver-ttl",
      paramLabel = "SECONDS",
      description = "TTL of the registration; required with --resolver-prefix")
  private int resolverTtl;

  @Option(
      names = "--cache-size",
      paramLabel = "SIZE",
      converter = Converters.MebibytesAtMost.class,
      description = "cache size for serializable reads; 0 disables the cache; default: 16 MiB")
  private long cacheBytes = CacheSettings.DEFAULT.maxBytes();

  @Option(
      names = "--cache-ttl",
      paramLabel = "TIME",
      converter = Converters.OrZero.class,
      description = "how long the cache may hide a write that bypassed this proxy; default: 1s")
  private Duration cacheTtl = CacheSettings.DEFAULT.maxAge();

  @Option(
      names = "--experimental-serializable-ordering",
      description = "ensure that the revisions of serializable reads never decrease")
  private boolean monotonicReads;

  @Option(
      names = "--max-requests-per-second",
      paramLabel = "[CLIENT=]N",
      description =
          "request rate limit for every client, or for one (cert:NAME, user:NAME or"
              + " addr:IP); may be repeated; default: no limit")
  private List<String> requestsPerSecond = List.of();

  @Option(
      names = "--max-requests-in-flight",
      paramLabel = "[CLIENT=]N",
      description = "the same for concurrent requests; default: no limit")
  private List<String> requestsInFlight = List.of();

  @Option(
      names = "--max-range-keys",
      paramLabel = "N",
      converter = Converters.Positive.class,
      description =
          "reject a range that would return more keys than this, so clients must paginate;"
              + " default: no limit")
  private long maxRangeKeys;

  @Option(
      names = "--prefix-depth",
      paramLabel = "N",
      description = "how many path segments of a key appear in metrics; 0 for none; default: 2")
  private int prefixDepth = 2;

  @Option(
      names = "--admin-token-file",
      paramLabel = "FILE",
      description =
          "file whose first line is the token for hold, release, switch and migrate;"
              + " without it, these are disabled")
  private Optional<Path> adminTokenFile = Optional.empty();

  @Option(names = "--debug", description = "enable debug logging")
  private boolean debug;

  @Option(
      names = "--experimental-leasing-prefix",
      paramLabel = "PREFIX",
      description = "a flag of etcd's proxy; ignored")
  private String leasingPrefix = "";

  @Option(names = "--enable-pprof", description = "a flag of etcd's proxy; ignored")
  private boolean pprof;

  @Override
  public Ending call() throws IOException, InterruptedException {
    ProxyConfig config = toConfig();
    if (debug) {
      ProgramLogging.debug();
    }
    warnOfIgnoredFlags();
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    program.shutdown().onStop(() -> stopped.complete(null));
    try (ProxyServer proxy = ProxyServer.start(config)) {
      command.commandLine().getErr().println("listening on " + proxy.url());
      CompletableFuture.anyOf(stopped, proxy.refusal()).get();
    } catch (ExecutionException e) {
      Throwables.throwIfUnchecked(e.getCause());
      throw new IllegalStateException(e);
    }
    return Ending.COMPLETE;
  }

  private ProxyConfig toConfig() throws IOException {
    misuse()
        .ifPresent(
            what -> {
              throw new ParameterException(command.commandLine(), what);
            });
    ProxyConfig.Builder config =
        upstream
            .builder(dataDir)
            .namespace(ByteString.copyFromUtf8(namespace))
            .cache(new CacheSettings(cacheBytes, cacheTtl))
            .monotonicReads(monotonicReads)
            .requestsPerSecond(
                UsageErrors.in(
                    "--max-requests-per-second", () -> ClientLimit.parse(requestsPerSecond)))
            .requestsInFlight(
                UsageErrors.in(
                    "--max-requests-in-flight", () -> ClientLimit.parse(requestsInFlight)))
            .maxRangeKeys(maxRangeKeys)
            .prefixDepth(prefixDepth)
            .accepting(accept.consent());
    listening.addTo(config);
    advertised.ifPresent(config::advertise);
    adminTokenFile.map(ReloadingSecret::inFile).ifPresent(config::adminToken);
    if (!resolverPrefix.isEmpty()) {
      config.resolver(new ResolverSettings(resolverPrefix, resolverTtl));
    }
    return config.build();
  }

  private Optional<String> misuse() {
    if (start.filter(word -> !word.equals("start")).isPresent()) {
      return Optional.of(
          "there is no 'proxy "
              + start.get()
              + "'; the subcommands are start, status, hold, release and switch");
    }
    if (resolverPrefix.isEmpty() != (resolverTtl < 1)) {
      return Optional.of(
          "--resolver-prefix and a --resolver-ttl of at least 1 must be used together");
    }
    if (!resolverPrefix.isEmpty() && advertised.equals(Optional.of(""))) {
      return Optional.of("--resolver-prefix needs an --advertise-client-url to register");
    }
    return prefixDepth < 0 ? Optional.of("--prefix-depth cannot be negative") : Optional.empty();
  }

  private void warnOfIgnoredFlags() {
    if (!leasingPrefix.isEmpty()) {
      log()
          .atWarn()
          .addKeyValue(
              "hint",
              "do not run it alongside etcd proxies that use this flag: its writes do not"
                  + " revoke their leases")
          .log(
              "--experimental-leasing-prefix has no effect: linearizable reads always go to"
                  + " the cluster");
    }
    if (pprof) {
      log().atWarn().log("--enable-pprof has no effect: use jcmd and JFR");
    }
  }

  /** Not a field, since {@code --help} loads this class and should not start the logging. */
  private static Logger log() {
    return LoggerFactory.getLogger(ProxyCommand.class);
  }
}
