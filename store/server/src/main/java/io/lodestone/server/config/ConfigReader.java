package io.lodestone.server.config;

import com.google.errorprone.annotations.FormatMethod;
import io.lodestone.ports.config.TlsConfig;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.MemberUrls;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Creates a {@link StoreConfig} from the values of flags. Makes the same checks across several
 * flags as etcd.
 */
final class ConfigReader {
  private static final long LONGEST_ELECTION_MILLIS = 50_000;
  private static final int HEARTBEATS_PER_ELECTION = 5;

  private final FlagValues values;

  ConfigReader(FlagValues values) {
    this.values = values;
  }

  StoreConfig read() {
    String name = values.text(Flags.NAME);
    List<URI> advertisePeerUrls = urls(Flags.INITIAL_ADVERTISE_PEER_URLS);
    List<URI> clientUrls = listened(Flags.LISTEN_CLIENT_URLS);
    checkAdvertised();
    checkTimes();
    return new StoreConfig(
        name,
        values
            .optional(Flags.DATA_DIR)
            .map(FilePaths::parse)
            .orElse(FilePaths.parse(name + ".etcd")),
        clientUrls,
        listened(Flags.LISTEN_CLIENT_HTTP_URLS),
        listened(Flags.LISTEN_METRICS_URLS),
        listened(Flags.LISTEN_PEER_URLS),
        urls(Flags.ADVERTISE_CLIENT_URLS),
        advertisePeerUrls,
        Duration.ofMillis(values.number(Flags.HEARTBEAT_INTERVAL)),
        Duration.ofMillis(values.number(Flags.ELECTION_TIMEOUT)),
        initialCluster(name, advertisePeerUrls),
        choice(Flags.INITIAL_CLUSTER_STATE, Set.of("new", "existing")).equals("existing"),
        values.text(Flags.INITIAL_CLUSTER_TOKEN),
        values.on(Flags.FORCE_NEW_CLUSTER),
        values.on(Flags.STRICT_RECONFIG_CHECK),
        values.number(Flags.SNAPSHOT_COUNT),
        values.number(Flags.SNAPSHOT_CATCHUP_ENTRIES),
        LimitFlags.of(values),
        CompactionConfig.of(values),
        CorruptionConfig.of(values),
        TlsFlags.ofClients(values),
        TlsFlags.ofPeers(values),
        values.list(Flags.CORS),
        values.list(Flags.HOST_WHITELIST),
        values.on(Flags.ENABLE_GRPC_GATEWAY),
        values.text(Flags.AUTH_TOKEN),
        Duration.ofSeconds(values.number(Flags.AUTH_TOKEN_TTL)),
        bcryptCost(),
        values.duration(Flags.WATCH_PROGRESS_NOTIFY_INTERVAL),
        values.on(Flags.LEASE_CHECKPOINT),
        leaseCheckpointPersist(),
        !values.on(Flags.UNSAFE_NO_FSYNC),
        choice(Flags.METRICS, Set.of("basic", "extensive")).equals("extensive"),
        LogConfig.of(values),
        notices(clientUrls));
  }

  private List<String> notices(List<URI> clientUrls) {
    List<URI> serving = new ArrayList<>(clientUrls);
    serving.addAll(listened(Flags.LISTEN_CLIENT_HTTP_URLS));
    List<String> notices = new ArrayList<>(values.notices());
    notices.addAll(TlsNotices.of(values, serving, listened(Flags.LISTEN_PEER_URLS)));
    notices.addAll(LimitFlags.notices(LimitFlags.of(values)));
    return notices;
  }

  private Map<String, List<String>> initialCluster(String name, List<URI> advertisePeerUrls) {
    Map<String, List<String>> members =
        values
            .optional(Flags.INITIAL_CLUSTER)
            .map(MemberUrls::cluster)
            .orElseGet(() -> Map.of(name, advertisePeerUrls.stream().map(URI::toString).toList()));
    if (!members.containsKey(name)) {
      throw new InvalidConfigException(
          "couldn't find local name \"" + name + "\" in the initial cluster configuration",
          "--initial-cluster must list this member under its --name");
    }
    return members;
  }

  private void checkAdvertised() {
    if (values.isSet(Flags.LISTEN_CLIENT_URLS) && !values.isSet(Flags.ADVERTISE_CLIENT_URLS)) {
      throw new InvalidConfigException(
          "--advertise-client-urls is required when --listen-client-urls is set explicitly",
          "specify the URLs at which clients reach this member");
    }
  }

  private void checkTimes() {
    long heartbeat = values.number(Flags.HEARTBEAT_INTERVAL);
    long election = values.number(Flags.ELECTION_TIMEOUT);
    if (heartbeat <= 0) {
      throw time("--heartbeat-interval must be >0 (set to %dms)", heartbeat);
    }
    if (election <= 0) {
      throw time("--election-timeout must be >0 (set to %dms)", election);
    }
    if (election < HEARTBEATS_PER_ELECTION * heartbeat) {
      throw time(
          "--election-timeout[%dms] should be at least as 5 times as --heartbeat-interval[%dms]",
          election, heartbeat);
    }
    if (election > LONGEST_ELECTION_MILLIS) {
      throw time(
          "--election-timeout[%dms] is too long, and should be set less than %dms",
          election, LONGEST_ELECTION_MILLIS);
    }
  }

  @FormatMethod
  private static InvalidConfigException time(String format, Object... numbers) {
    return new InvalidConfigException(
        String.format(Locale.ROOT, format, numbers),
        "the defaults are 100 and 1000; elections need several heartbeats");
  }

  private List<URI> urls(Flag flag) {
    return MemberUrls.parse(values.list(flag), flag.name());
  }

  /** The URLs to listen on. As in etcd, they must have an address instead of a name. */
  private List<URI> listened(Flag flag) {
    List<URI> urls = urls(flag);
    for (URI url : urls) {
      String host = url.getHost();
      boolean address =
          host != null && (host.equals("localhost") || host.matches("[0-9.]+|\\[[0-9a-fA-F:.]+]"));
      if (!address && url.getScheme().startsWith("http")) {
        throw new InvalidConfigException(
            "expected IP in URL for binding (" + url + ")",
            "--" + flag.name() + " takes this machine's IP addresses, or 0.0.0.0 for all");
      }
    }
    return urls;
  }

  private String choice(Flag flag, Set<String> choices) {
    String value = values.text(flag);
    if (!choices.contains(value)) {
      throw new InvalidConfigException(
          "invalid value \"" + value + "\" for flag -" + flag.name() + ": invalid value",
          "use one of " + String.join(", ", choices.stream().sorted().toList()));
    }
    return value;
  }

  private int bcryptCost() {
    long cost = values.number(Flags.BCRYPT_COST);
    return cost < 4 || cost > 31 ? 10 : (int) cost;
  }

  private boolean leaseCheckpointPersist() {
    boolean persist = values.on(Flags.LEASE_CHECKPOINT_PERSIST);
    if (persist && !values.on(Flags.LEASE_CHECKPOINT)) {
      throw new InvalidConfigException(
          "setting experimental-enable-lease-checkpoint-persist requires"
              + " experimental-enable-lease-checkpoint",
          "set both, or neither");
    }
    return persist;
  }

  /**
   * Creates log warnings about TLS flags that protect less than the user may think. If etcd has
   * such a warning, its words are used. Stateless.
   */
  private static final class TlsNotices {
    private TlsNotices() {}

    static List<String> of(FlagValues values, List<URI> clientUrls, List<URI> peerUrls) {
      List<String> notices = new ArrayList<>();
      TlsConfig clients = TlsFlags.ofClients(values);
      for (URI url : plain(clientUrls)) {
        if (clients.enabled()) {
          notices.add(
              "scheme is http or unix while key and cert files are present;"
                  + " ignoring key and cert files: "
                  + url);
        }
        if (clients.clientAuth()) {
          notices.add(
              "scheme is http or unix while --client-cert-auth is enabled;"
                  + " ignoring client cert auth for this URL: "
                  + url);
        }
      }
      TlsConfig peers = TlsFlags.ofPeers(values);
      for (URI url : plain(peerUrls)) {
        if (peers.enabled()) {
          notices.add(
              "scheme is HTTP while key and cert files are present; ignoring key and cert files: "
                  + url);
        }
        if (peers.clientAuth()) {
          notices.add(
              "scheme is HTTP while --peer-client-cert-auth is enabled;"
                  + " ignoring client cert auth for this URL: "
                  + url);
        }
      }
      if (clients.automatic() && clients.certificate().isPresent()) {
        notices.add("ignoring client auto TLS since certs given");
      }
      if (peers.automatic() && peers.certificate().isPresent()) {
        notices.add("ignoring peer auto TLS since certs given");
      }
      boolean clientsShow =
          asksForCertificates(clients) && clientUrls.stream().anyMatch(TlsNotices::isTls);
      boolean peersShow =
          asksForCertificates(peers) && peerUrls.stream().anyMatch(TlsNotices::isTls);
      notices.addAll(
          unused(
              values,
              clientsShow,
              "client certificates are not required",
              Flags.TRUSTED_CA_FILE,
              Flags.CLIENT_CRL_FILE,
              Flags.CLIENT_CERT_ALLOWED_HOSTNAME));
      notices.addAll(
          unused(
              values,
              peersShow,
              "peer certificates are not required",
              Flags.PEER_TRUSTED_CA_FILE,
              Flags.PEER_CRL_FILE,
              Flags.PEER_CERT_ALLOWED_HOSTNAME,
              Flags.PEER_CERT_ALLOWED_CN));
      return notices;
    }

    private static List<URI> plain(List<URI> urls) {
      return urls.stream().filter(url -> !isTls(url)).toList();
    }

    private static boolean isTls(URI url) {
      return url.getScheme().equals("https") || url.getScheme().equals("unixs");
    }

    private static boolean asksForCertificates(TlsConfig config) {
      return config.enabled() && (config.clientAuth() || config.trustedCa().isPresent());
    }

    private static List<String> unused(FlagValues values, boolean used, String why, Flag... flags) {
      return used
          ? List.of()
          : Stream.of(flags)
              .filter(flag -> values.optional(flag).isPresent())
              .map(flag -> "--" + flag.name() + " has no effect: " + why)
              .toList();
    }
  }
}
