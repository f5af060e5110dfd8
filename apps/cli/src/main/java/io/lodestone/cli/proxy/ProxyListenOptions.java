package io.lodestone.cli.proxy;

import io.lodestone.cli.option.CommaList;
import io.lodestone.cli.option.Converters;
import io.lodestone.ports.config.RequestLimits;
import io.lodestone.ports.config.TlsConfig;
import io.lodestone.proxy.ProxyConfig;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.ListenAddress;
import io.lodestone.settings.MemberUrls;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of {@code proxy} for its ports, with the names of etcd's proxy. */
final class ProxyListenOptions {
  private static final int DEFAULT_REQUEST_BYTES = 1536 << 10;
  private static final int MOST_YEARS = 100;

  @Option(
      names = "--listen-addr",
      paramLabel = "HOST:PORT",
      description = "address to listen on for gRPC and HTTP; default: 127.0.0.1:23790")
  private InetSocketAddress address = ListenAddress.parse("127.0.0.1:23790");

  @Option(
      names = "--metrics-addr",
      paramLabel = "URL",
      description = "an additional address for /metrics and /health, such as http://0.0.0.0:23791")
  private String metricsUrl = "";

  @Option(
      names = "--cert-file",
      paramLabel = "FILE",
      description = "PEM file with the certificate presented to clients")
  private Optional<Path> certificate = Optional.empty();

  @Option(names = "--key-file", paramLabel = "FILE", description = "PEM file with its private key")
  private Optional<Path> key = Optional.empty();

  @Option(
      names = "--trusted-ca-file",
      paramLabel = "FILE",
      description = "require client certificates signed by this CA")
  private Optional<Path> trustedCa = Optional.empty();

  @Option(
      names = "--client-crl-file",
      paramLabel = "FILE",
      description = "revocation list for client certificates")
  private Optional<Path> revoked = Optional.empty();

  @Option(names = "--auto-tls", description = "generate a certificate, and keep it in --data-dir")
  private boolean autoTls;

  @Option(
      names = "--self-signed-cert-validity",
      paramLabel = "YEARS",
      description = "validity of the generated certificate, in years; default: 1")
  private int validityYears = 1;

  @Option(
      names = "--listen-cipher-suites",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "SUITE",
      description = "cipher suites for TLS 1.2, comma-separated; default: the JDK's")
  private List<String> cipherSuites = List.of();

  @Option(
      names = "--tls-min-version",
      paramLabel = "VERSION",
      description = "TLS1.2 (default) or TLS1.3")
  private String minVersion = "";

  @Option(
      names = "--tls-max-version",
      paramLabel = "VERSION",
      description = "TLS1.2 or TLS1.3 (default)")
  private String maxVersion = "";

  @Option(
      names = "--max-send-bytes",
      paramLabel = "N",
      description = "the cluster's --max-request-bytes; default: 1572864")
  private int maxRequestBytes;

  @Option(
      names = "--max-concurrent-streams",
      paramLabel = "N",
      converter = Converters.Positive.class,
      description = "maximum concurrent calls per connection; default: no limit")
  private long maxStreams = Integer.MAX_VALUE;

  @Option(
      names = "--grpc-keepalive-min-time",
      paramLabel = "TIME",
      converter = Converters.OrZero.class,
      description = "minimum interval between a client's pings; default: 5s")
  private Duration keepaliveMinTime = Duration.ofSeconds(5);

  @Option(
      names = "--grpc-keepalive-interval",
      paramLabel = "TIME",
      converter = Converters.OrZero.class,
      description = "how often to ping clients; 0 for never; default: 2h")
  private Duration keepaliveInterval = Duration.ofHours(2);

  @Option(
      names = "--grpc-keepalive-timeout",
      paramLabel = "TIME",
      converter = Converters.OrZero.class,
      description = "how long to wait for the reply to a ping; default: 20s")
  private Duration keepaliveTimeout = Duration.ofSeconds(20);

  void addTo(ProxyConfig.Builder config) {
    int requestBytes = maxRequestBytes > 0 ? maxRequestBytes : DEFAULT_REQUEST_BYTES;
    int streams = (int) Math.min(maxStreams, Integer.MAX_VALUE);
    config
        .listen(address)
        .tls(tls())
        .limits(
            new RequestLimits(
                0,
                0,
                requestBytes,
                streams,
                keepaliveMinTime,
                keepaliveInterval,
                keepaliveTimeout));
    if (!metricsUrl.isEmpty()) {
      config.metricsUrl(MemberUrls.parse(List.of(metricsUrl), "metrics-addr").get(0));
    }
  }

  private TlsConfig tls() {
    String oldest =
        minVersion.isEmpty()
            ? TlsConfig.NONE.minVersion()
            : TlsConfig.version(minVersion, "tls-min-version");
    Optional<String> newest =
        Optional.of(maxVersion)
            .filter(text -> !text.isEmpty())
            .map(text -> TlsConfig.version(text, "tls-max-version"));
    if (newest.filter(version -> version.compareTo(oldest) < 0).isPresent()) {
      throw new InvalidConfigException(
          "min version (" + minVersion + ") is greater than max version (" + maxVersion + ")",
          "change --tls-min-version or --tls-max-version");
    }
    if (certificate.isEmpty() && (key.isPresent() || (trustedCa.isPresent() && !autoTls))) {
      throw new InvalidConfigException(
          "--key-file and --trusted-ca-file need the proxy's own certificate",
          "pass it with --cert-file");
    }
    if (revoked.isPresent() && trustedCa.isEmpty()) {
      throw new InvalidConfigException(
          "--client-crl-file has no effect unless client certificates are required",
          "pass their CA with --trusted-ca-file");
    }
    if (validityYears < 1 || validityYears > MOST_YEARS) {
      throw new InvalidConfigException(
          "--self-signed-cert-validity is " + validityYears + " years", "use 1 to " + MOST_YEARS);
    }
    return new TlsConfig(
        certificate,
        key,
        trustedCa,
        trustedCa.isPresent(),
        revoked,
        List.of(),
        List.of(),
        autoTls,
        validityYears,
        cipherSuites,
        oldest,
        newest);
  }
}
