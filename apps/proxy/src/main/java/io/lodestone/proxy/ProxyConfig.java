package io.lodestone.proxy;

import com.google.common.net.HostAndPort;
import com.google.protobuf.ByteString;
import io.lodestone.api.Consent;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.ports.config.ListenerConfig;
import io.lodestone.ports.config.RequestLimits;
import io.lodestone.ports.config.TlsConfig;
import io.lodestone.proxy.kv.CacheSettings;
import io.lodestone.proxy.kv.KeyNamespace;
import io.lodestone.proxy.members.ResolverSettings;
import io.lodestone.proxy.traffic.ClientLimit;
import io.lodestone.proxy.upstream.DialSettings;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.ListenAddress;
import io.lodestone.tls.ReloadingSecret;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * All settings of a proxy. Immutable; the string form has no secrets.
 *
 * @param cluster its user, if any, serves only the proxy's registration and the sync of endpoints
 * @param advertisedAddress what MemberList names; empty for the address that is listened on, and
 *     the empty text to list the cluster's members
 * @param syncInterval between two syncs of the endpoints with the cluster's members; zero for none
 * @param monotonicReads whether the revisions of serializable reads must never go back
 * @param maxRangeKeys the most keys in one response; 0 for no limit
 * @param prefixDepth how many folders of a key make the prefix that it is counted under
 */
public record ProxyConfig(
    ClientOptions cluster,
    DialSettings dial,
    ListenerConfig listeners,
    Path dataDir,
    KeyNamespace namespace,
    Optional<String> advertisedAddress,
    Optional<ResolverSettings> resolver,
    Duration syncInterval,
    CacheSettings cache,
    boolean monotonicReads,
    ClientLimit requestsPerSecond,
    ClientLimit requestsInFlight,
    long maxRangeKeys,
    int prefixDepth,
    Optional<ReloadingSecret> adminToken,
    Consent consent) {

  /** The hosts that stand for all addresses of the machine. */
  static final Set<String> ANY_ADDRESS = Set.of("0.0.0.0", "[::]", "[0:0:0:0:0:0:0:0]");

  /** Settings with etcd's defaults, for a proxy without TLS on a free loopback port. */
  public static Builder builder(ClientOptions cluster, Path dataDir) {
    return new Builder(cluster, dataDir);
  }

  /**
   * Fails if one of {@code endpoints} is this proxy, which would forward each call to itself for
   * ever.
   */
  void requireElsewhere(List<Endpoint> endpoints) {
    URI own = listeners.clientUrls().get(0);
    Set<String> loopback = Set.of("localhost", "127.0.0.1", "[::1]");
    boolean onLoopback = loopback.contains(own.getHost()) || ANY_ADDRESS.contains(own.getHost());
    for (Endpoint endpoint : endpoints) {
      boolean sameHost =
          endpoint.host().equals(own.getHost())
              || (onLoopback && loopback.contains(endpoint.host()));
      if (sameHost && endpoint.port() == own.getPort()) {
        throw new InvalidConfigException(
            endpoint + " is the proxy's own address",
            "use the cluster's members instead, including in ETCDCTL_ENDPOINTS if it is set");
      }
    }
  }

  @Override
  public String toString() {
    return "proxy of " + cluster.endpoints() + " on " + listeners.clientUrls();
  }

  /** Collects the settings; see {@link ProxyConfig} for their meaning. Confined to one thread. */
  public static final class Builder {
    private final ClientOptions cluster;
    private final Path dataDir;
    private DialSettings dial = DialSettings.DEFAULT;
    private InetSocketAddress address = ListenAddress.parse("127.0.0.1:0");
    private List<URI> metricsUrls = List.of();
    private TlsConfig tls = TlsConfig.NONE;
    private RequestLimits limits =
        new RequestLimits(
            0,
            0,
            1536 << 10,
            Integer.MAX_VALUE,
            Duration.ofSeconds(5),
            Duration.ofHours(2),
            Duration.ofSeconds(20));
    private ByteString namespace = ByteString.EMPTY;
    private Optional<String> advertisedAddress = Optional.empty();
    private Optional<ResolverSettings> resolver = Optional.empty();
    private Duration syncInterval = Duration.ZERO;
    private CacheSettings cache = CacheSettings.DEFAULT;
    private boolean monotonicReads;
    private ClientLimit requestsPerSecond = ClientLimit.NONE;
    private ClientLimit requestsInFlight = ClientLimit.NONE;
    private long maxRangeKeys;
    private int prefixDepth = 2;
    private Optional<ReloadingSecret> adminToken = Optional.empty();
    private Consent consent = Consent.NONE;

    private Builder(ClientOptions cluster, Path dataDir) {
      this.cluster = cluster;
      this.dataDir = dataDir;
    }

    public Builder dial(DialSettings settings) {
      dial = settings;
      return this;
    }

    public Builder listen(InetSocketAddress at) {
      address = at;
      return this;
    }

    /** Serves the HTTP pages on a further port. */
    public Builder metricsUrl(URI url) {
      metricsUrls = List.of(url);
      return this;
    }

    public Builder tls(TlsConfig settings) {
      tls = settings;
      return this;
    }

    public Builder limits(RequestLimits settings) {
      limits = settings;
      return this;
    }

    public Builder namespace(ByteString prefix) {
      namespace = prefix;
      return this;
    }

    public Builder advertise(String advertised) {
      advertisedAddress = Optional.of(advertised);
      return this;
    }

    public Builder resolver(ResolverSettings settings) {
      resolver = Optional.of(settings);
      return this;
    }

    public Builder syncInterval(Duration interval) {
      syncInterval = interval;
      return this;
    }

    public Builder cache(CacheSettings settings) {
      cache = settings;
      return this;
    }

    public Builder monotonicReads(boolean enabled) {
      monotonicReads = enabled;
      return this;
    }

    public Builder requestsPerSecond(ClientLimit limit) {
      requestsPerSecond = limit;
      return this;
    }

    public Builder requestsInFlight(ClientLimit limit) {
      requestsInFlight = limit;
      return this;
    }

    public Builder maxRangeKeys(long keys) {
      maxRangeKeys = keys;
      return this;
    }

    public Builder prefixDepth(int folders) {
      prefixDepth = folders;
      return this;
    }

    public Builder adminToken(String token) {
      return adminToken(ReloadingSecret.fixed(token));
    }

    /** The same for a token that may be rotated while the proxy runs. */
    public Builder adminToken(ReloadingSecret token) {
      adminToken = Optional.of(token);
      return this;
    }

    public Builder accepting(Consent harms) {
      consent = harms;
      return this;
    }

    public ProxyConfig build() {
      ListenerConfig listeners =
          new ListenerConfig(
              List.of(clientUrl()),
              List.of(),
              metricsUrls,
              tls,
              dataDir.resolve("fixtures").resolve("proxy"),
              limits,
              List.of("*"),
              List.of("*"),
              true);
      return new ProxyConfig(
          cluster,
          dial,
          listeners,
          dataDir,
          new KeyNamespace(namespace),
          advertisedAddress,
          resolver,
          syncInterval,
          cache,
          monotonicReads,
          requestsPerSecond,
          requestsInFlight,
          maxRangeKeys,
          prefixDepth,
          adminToken,
          consent);
    }

    private URI clientUrl() {
      return URI.create(
          (tls.enabled() ? "https://" : "http://")
              + HostAndPort.fromParts(address.getHostString(), address.getPort()));
    }
  }
}
