package io.lodestone.cli.option;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.Credentials;
import io.lodestone.client.Endpoint;
import io.lodestone.client.TlsOptions;
import io.lodestone.ctl.command.GlobalFlags;
import io.lodestone.ctl.syntax.CtlFlag;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options for the connection to a cluster, with the names that etcdctl uses. Its variables
 * stand in for those that are not given.
 */
public final class ClusterOptions {
  private static final List<String> LOCAL = List.of("127.0.0.1:2379");
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

  @Option(
      names = "--endpoints",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "HOST:PORT",
      description =
          "client addresses of the members, comma-separated; without http:// or https://, TLS is used if a TLS option is given; default: ETCDCTL_ENDPOINTS, else 127.0.0.1:2379")
  private List<String> endpoints = List.of();

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "PEM file with the CA that signed the servers' certificates")
  private Optional<Path> caFile = Optional.empty();

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "PEM file with the client certificate")
  private Optional<Path> certificateFile = Optional.empty();

  @Option(names = "--key", paramLabel = "FILE", description = "PEM file with its private key")
  private Optional<Path> keyFile = Optional.empty();

  @Option(
      names = "--tls-server-name",
      paramLabel = "NAME",
      description = "the name to expect in the servers' certificates")
  private Optional<String> serverName = Optional.empty();

  @Option(
      names = "--insecure-skip-tls-verify",
      description =
          "do not verify the server's certificate; an impostor could then read the password and send false data")
  private boolean skipVerification;

  @Mixin private final LoginOptions login = new LoginOptions();

  @Option(
      names = "--command-timeout",
      paramLabel = "TIME",
      converter = Converters.Seconds.class,
      description =
          "timeout for each call to a member, in seconds or with a unit (500ms); default: 5s")
  private Optional<Duration> timeout = Optional.empty();

  /** Looked up and logged only once, however often a command asks. */
  private final Map<EtcdctlVariables, List<String>> endpointsOfVariables =
      new ConcurrentHashMap<>();

  public ClientOptions toClientOptions() throws IOException {
    return toClientOptions(EtcdctlVariables.ofProcess());
  }

  ClientOptions toClientOptions(EtcdctlVariables all) {
    EtcdctlVariables variables = endpoints.isEmpty() ? all : all.forEndpoints(endpoints);
    TlsOptions tls = tls(variables);
    if (!endpoints.isEmpty()) {
      // Only options decide whether an address of the command line has TLS.
      return toClientOptions(
          variables,
          tls,
          endpoints("--endpoints", endpoints, hasTlsOption() ? tls : TlsOptions.ofPlatform()));
    }
    List<String> named =
        endpointsOfVariables.computeIfAbsent(variables, EtcdctlVariables::endpoints);
    boolean secured =
        hasTlsOption()
            || variables.text(GlobalFlags.CACERT).isPresent()
            || tls.certificateFile().isPresent()
            || !variables
                .values(GlobalFlags.INSECURE_TRANSPORT)
                .isOn(GlobalFlags.INSECURE_TRANSPORT);
    List<String> urls =
        (named.isEmpty() ? LOCAL : named)
            .stream()
                .map(text -> secured && !text.contains("://") ? "https://" + text : text)
                .toList();
    return toClientOptions(
        variables, tls, endpoints(GlobalFlags.ENDPOINTS.variable(), urls, TlsOptions.ofPlatform()));
  }

  /** The options for a member that was found, where those that are given win. */
  public ClientOptions toClientOptions(ClientOptions found) {
    TlsOptions known = found.tls();
    TlsOptions tls =
        UsageErrors.in(
            "--cert",
            () ->
                new TlsOptions(
                    caFile.or(known::caFile),
                    certificateFile.or(known::certificateFile),
                    keyFile.or(known::keyFile),
                    serverName,
                    skipVerification));
    return toClientOptions(EtcdctlVariables.NONE, tls, found.endpoints());
  }

  /**
   * The options for other servers, with the same TLS, user and timeouts.
   *
   * @param option the name of the option that gives {@code elsewhere}
   */
  public ClientOptions toClientOptions(String option, List<String> elsewhere) throws IOException {
    EtcdctlVariables all = EtcdctlVariables.ofProcess();
    EtcdctlVariables variables = endpoints.isEmpty() ? all : all.forEndpoints(endpoints);
    return toClientOptions(
        variables,
        tls(variables),
        endpoints(option, elsewhere, hasTlsOption() ? tls(variables) : TlsOptions.ofPlatform()));
  }

  /**
   * The same for servers with TLS files of their own. Each file that is given replaces this
   * cluster's.
   */
  public ClientOptions toClientOptions(
      String option,
      List<String> elsewhere,
      Optional<Path> ca,
      Optional<Path> certificate,
      Optional<Path> key)
      throws IOException {
    boolean secured = ca.isPresent() || certificate.isPresent() || key.isPresent();
    ClientOptions options =
        toClientOptions(
            option,
            elsewhere.stream()
                .map(
                    text ->
                        secured && !text.contains("://") && !Endpoint.isSocket(text)
                            ? "https://" + text.strip()
                            : text)
                .toList());
    TlsOptions tls = options.tls();
    return options.withTls(
        new TlsOptions(
            ca.or(tls::caFile),
            certificate.or(tls::certificateFile),
            key.or(tls::keyFile),
            tls.serverName(),
            tls.insecureSkipVerify()));
  }

  private ClientOptions toClientOptions(
      EtcdctlVariables variables, TlsOptions tls, List<Endpoint> members) {
    boolean needsTls = members.stream().anyMatch(Endpoint::tls) || hasTlsOption();
    // A certificate that the command line names is a login already.
    Optional<Credentials> credentials =
        login
            .credentials(variables)
            .or(
                () ->
                    certificateFile.isPresent()
                        ? Optional.empty()
                        : login.credentialsOf(variables));
    return new ClientOptions(
        members,
        needsTls ? tls : TlsOptions.ofPlatform(),
        credentials,
        timeout(variables, GlobalFlags.DIAL_TIMEOUT),
        timeout(variables, GlobalFlags.COMMAND_TIMEOUT));
  }

  /**
   * A variable only prolongs the timeout: what is enough for one key may not be for a backup's
   * requests.
   */
  private Duration timeout(EtcdctlVariables variables, CtlFlag flag) {
    Duration wanted = variables.values(flag).duration(flag);
    return timeout.orElse(
        wanted.compareTo(DEFAULT_TIMEOUT) > 0 && wanted.toDays() == 0 ? wanted : DEFAULT_TIMEOUT);
  }

  private static List<Endpoint> endpoints(String option, List<String> texts, TlsOptions tls) {
    return UsageErrors.in(
        option, () -> texts.stream().map(text -> Endpoint.parse(text, tls)).toList());
  }

  private boolean hasTlsOption() {
    return skipVerification
        || Stream.of(caFile, certificateFile, keyFile, serverName).anyMatch(Optional::isPresent);
  }

  private TlsOptions tls(EtcdctlVariables variables) {
    Optional<Path> certificate = certificateFile.or(() -> variables.file(GlobalFlags.CERT));
    Optional<Path> key = keyFile.or(() -> variables.file(GlobalFlags.KEY));
    boolean halfOfVariables =
        certificateFile.isEmpty()
            && keyFile.isEmpty()
            && certificate.isPresent() != key.isPresent();
    boolean skip =
        skipVerification
            || (caFile.isEmpty()
                && serverName.isEmpty()
                && variables.values(GlobalFlags.SKIP_VERIFY).isOn(GlobalFlags.SKIP_VERIFY));
    return UsageErrors.in(
        "--cert",
        () ->
            new TlsOptions(
                caFile.or(() -> variables.file(GlobalFlags.CACERT)),
                certificate.filter(file -> !halfOfVariables),
                key.filter(file -> !halfOfVariables),
                serverName,
                skip));
  }
}
