package io.lodestone.cli.proxy;

import io.lodestone.cli.option.CommaList;
import io.lodestone.cli.option.EtcdctlVariables;
import io.lodestone.cli.option.UsageErrors;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.client.Endpoint;
import io.lodestone.server.gateway.TcpGateway;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.ListenAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Implements {@code gateway}, which gives clients one address for several members. */
@Command(
    name = "gateway",
    mixinStandardHelpOptions = true,
    description = {
      "Forwards TCP connections to the members in round-robin order, as etcd's gateway" + " does.",
      "Bytes pass unchanged, including TLS. A member that cannot be reached is skipped. Runs until it is",
      "stopped (SIGTERM)."
    },
    footerHeading = "%nExample:%n",
    footer =
        "  lodestone gateway --endpoints 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379 --listen-addr 127.0.0.1:23790")
public final class GatewayCommand implements Callable<Ending> {
  @Spec private CommandSpec command;
  @ParentCommand private Program program;

  @Parameters(
      arity = "0..1",
      paramLabel = "start",
      description = "optional; accepted for compatibility with etcd's gateway")
  private Optional<String> start = Optional.empty();

  @Option(
      names = "--endpoints",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "HOST:PORT",
      description = "client addresses of the members, comma-separated; default: ETCDCTL_ENDPOINTS")
  private List<String> endpoints = List.of();

  @Option(
      names = "--listen-addr",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:23790",
      description = "address to listen on; default: 127.0.0.1:23790")
  private InetSocketAddress listen = ListenAddress.parse("127.0.0.1:23790");

  @Option(
      names = "--retry-delay",
      paramLabel = "TIME",
      defaultValue = "1m",
      description = "how long to wait before retrying an unreachable member; default: 1m")
  private Duration retryDelay = Duration.ofMinutes(1);

  @Option(
      names = "--discovery-srv",
      paramLabel = "DOMAIN",
      converter = Undiscovered.class,
      description = "a flag of etcd's gateway; rejected, since DNS discovery is not supported")
  @SuppressWarnings("UnusedVariable") // its converter refuses all but an empty one
  private String discoveryDomain = "";

  @Option(
      names = {"--discovery-srv-name", "--trusted-ca-file"},
      paramLabel = "TEXT",
      description = "flags of etcd's gateway for --discovery-srv; ignored")
  private List<String> discoveryTexts = List.of();

  @Option(
      names = "--insecure-discovery",
      description = "a flag of etcd's gateway for --discovery-srv; ignored")
  private boolean insecureDiscovery;

  /** Accepts only an empty domain, which scripts may pass without meaning to choose one. */
  static final class Undiscovered implements ITypeConverter<String> {
    @Override
    public String convert(String domain) {
      if (domain.isBlank()) {
        return "";
      }
      TypeConversionException refused =
          new TypeConversionException("DNS discovery is not supported");
      refused.initCause(
          new InvalidConfigException(
              "DNS discovery is not supported",
              "pass the targets of _etcd-client._tcp." + domain + " with --endpoints"));
      throw refused;
    }
  }

  @Override
  public Ending call() throws InterruptedException {
    if (start.filter(word -> !word.equals("start")).isPresent()) {
      throw new ParameterException(
          command.commandLine(),
          "there is no 'gateway " + start.get() + "'; the only subcommand is 'start'");
    }
    List<String> named = endpoints.isEmpty() ? EtcdctlVariables.ofProcess().endpoints() : endpoints;
    if (named.isEmpty()) {
      throw new ParameterException(
          command.commandLine(), "Missing required option: '--endpoints=HOST:PORT'");
    }
    List<SocketAddress> members =
        UsageErrors.in(
            "--endpoints",
            () -> named.stream().map(Endpoint::parse).map(GatewayCommand::address).toList());
    if (insecureDiscovery || !discoveryTexts.isEmpty()) {
      command
          .commandLine()
          .getErr()
          .println("note:  DNS discovery is not supported, so its flags are ignored");
    }
    CountDownLatch stopped = new CountDownLatch(1);
    program.shutdown().onStop(stopped::countDown);
    try (TcpGateway gateway = new TcpGateway(listen, members, retryDelay)) {
      InetSocketAddress listening = gateway.start();
      String at = listening.getHostString() + ":" + listening.getPort();
      command.commandLine().getErr().println("listening on " + at);
      stopped.await();
      return Ending.COMPLETE;
    }
  }

  private static SocketAddress address(Endpoint member) {
    return member
        .socket()
        .<SocketAddress>map(UnixDomainSocketAddress::of)
        .orElseGet(() -> InetSocketAddress.createUnresolved(member.host(), member.port()));
  }
}
