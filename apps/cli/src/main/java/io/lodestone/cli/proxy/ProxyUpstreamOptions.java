package io.lodestone.cli.proxy;

import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.Converters;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.SrvDiscovery;
import io.lodestone.proxy.ProxyConfig;
import io.lodestone.proxy.upstream.DialSettings;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options of {@code proxy} for its connections to the cluster, with the names of etcd's proxy.
 */
final class ProxyUpstreamOptions {
  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = "--discovery-srv",
      paramLabel = "DOMAIN",
      description = "discover the endpoints from this domain's SRV records")
  private String discoveryDomain = "";

  @Option(
      names = "--discovery-srv-name",
      paramLabel = "NAME",
      description = "suffix for the service name in those records")
  private String discoveryName = "";

  @Option(
      names = "--insecure-discovery",
      description = "also accept discovered endpoints without TLS")
  private boolean insecureDiscovery;

  @Option(
      names = "--endpoints-auto-sync-interval",
      paramLabel = "TIME",
      converter = Converters.OrZero.class,
      description =
          "how often to refresh the endpoints from the cluster's member list; default: never")
  private Duration syncInterval = Duration.ZERO;

  @Option(
      names = "--dial-keepalive-time",
      paramLabel = "TIME",
      converter = Converters.OrZero.class,
      description = "idle time after which a member is pinged; default and minimum: 10s")
  private Duration keepaliveTime = Duration.ZERO;

  @Option(
      names = "--dial-keepalive-timeout",
      paramLabel = "TIME",
      converter = Converters.OrZero.class,
      description = "how long to wait for the reply to a ping; default: 10s")
  private Duration keepaliveTimeout = Duration.ZERO;

  @Option(
      names = "--permit-without-stream",
      description = "a flag of etcd's proxy; members are probed every second anyway")
  @SuppressWarnings("UnusedVariable") // accepted so that old command lines work
  private boolean permitWithoutStream;

  @Option(
      names = "--max-recv-bytes",
      paramLabel = "N",
      description =
          "maximum size of a response from the cluster; default and upper limit: an eighth"
              + " of the heap")
  private int maxResponseBytes;

  ProxyConfig.Builder builder(Path dataDir) throws IOException {
    DialSettings usual = DialSettings.DEFAULT;
    DialSettings dial =
        new DialSettings(
            keepaliveTime.isZero() ? usual.keepaliveTime() : keepaliveTime,
            keepaliveTimeout.isZero() ? usual.keepaliveTimeout() : keepaliveTimeout,
            maxResponseBytes > 0 ? maxResponseBytes : usual.maxResponseBytes());
    return ProxyConfig.builder(discovered(cluster.toClientOptions()), dataDir)
        .dial(dial)
        .syncInterval(syncInterval);
  }

  private ClientOptions discovered(ClientOptions options) {
    if (discoveryDomain.isBlank()) {
      return options;
    }
    List<Endpoint> found =
        SrvDiscovery.SYSTEM.clientUrls(discoveryDomain, discoveryName).stream()
            .map(Endpoint::parse)
            .filter(member -> member.tls() || insecureDiscovery)
            .toList();
    if (found.isEmpty()) {
      throw new InvalidConfigException(
          "the SRV records of " + discoveryDomain + " list only members without TLS",
          "accept them with --insecure-discovery");
    }
    // Anybody may forge a DNS record, so the members must prove that they belong to the domain.
    boolean provesDomain = !insecureDiscovery && options.tls().serverName().isEmpty();
    return options
        .withEndpoints(found)
        .withTls(provesDomain ? options.tls().withServerName(discoveryDomain) : options.tls());
  }
}
