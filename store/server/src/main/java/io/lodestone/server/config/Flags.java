package io.lodestone.server.config;

import static io.lodestone.server.config.Flag.Kind.DURATION;
import static io.lodestone.server.config.Flag.Kind.LIST;
import static io.lodestone.server.config.Flag.Kind.NUMBER;
import static io.lodestone.server.config.Flag.Kind.SIZE;
import static io.lodestone.server.config.Flag.Kind.SWITCH;
import static io.lodestone.server.config.Flag.Kind.TEXT;
import static io.lodestone.server.config.Flag.Kind.URLS;

import io.lodestone.server.config.Flag.Kind;
import io.lodestone.server.config.Flag.Use;
import io.lodestone.settings.Spelling;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Defines every flag of etcd 3.5, 3.6 and 3.7 once, for the command line, the environment
 * variables, the help and the docs.
 */
final class Flags {
  private static final List<Flag> ALL = new ArrayList<>();
  private static final Map<String, Flag> BY_NAME = new HashMap<>();

  static final Flag CONFIG_FILE =
      flag(
          "config-file", TEXT, "", "a YAML file with these settings; other flags are then ignored");

  static final Flag NAME = flag("name", TEXT, "default", "this member's name");
  static final Flag DATA_DIR =
      flag("data-dir", TEXT, "", "the data directory; <name>.etcd if not set");
  static final Flag LISTEN_PEER_URLS =
      flag("listen-peer-urls", URLS, "http://localhost:2380", "URLs to listen on for peer traffic");
  static final Flag LISTEN_CLIENT_URLS =
      flag(
          "listen-client-urls",
          URLS,
          "http://localhost:2379",
          "URLs to listen on for clients: gRPC and HTTP on one port");
  static final Flag LISTEN_CLIENT_HTTP_URLS =
      flag(
          "listen-client-http-urls",
          URLS,
          "",
          "URLs to listen on for HTTP clients; the other URLs then serve only gRPC");
  static final Flag LISTEN_METRICS_URLS =
      flag("listen-metrics-urls", URLS, "", "additional URLs for /metrics and /health");
  static final Flag HEARTBEAT_INTERVAL =
      flag("heartbeat-interval", NUMBER, "100", "milliseconds between the leader's heartbeats");
  static final Flag ELECTION_TIMEOUT =
      flag(
          "election-timeout",
          NUMBER,
          "1000",
          "milliseconds without a heartbeat before an election");
  static final Flag SNAPSHOT_COUNT =
      flag("snapshot-count", NUMBER, "100000", "entries to apply before the Raft log is truncated");
  static final Flag SNAPSHOT_CATCHUP_ENTRIES =
      flag(
          "experimental-snapshot-catchup-entries",
          NUMBER,
          "50000",
          "entries to keep after truncation, for slow followers");
  static final Flag QUOTA_BACKEND_BYTES =
      flag(
          "quota-backend-bytes",
          SIZE,
          "0",
          "size at which the NOSPACE alarm stops writes; 0 is 2 GiB, negative is unlimited");
  static final Flag MAX_TXN_OPS =
      flag("max-txn-ops", NUMBER, "128", "maximum operations in a transaction");
  static final Flag MAX_REQUEST_BYTES =
      flag(
          "max-request-bytes",
          SIZE,
          "1572864",
          "maximum size of a client request; at most 10 MiB with several members");
  static final Flag MAX_CONCURRENT_STREAMS =
      flag(
          "max-concurrent-streams",
          NUMBER,
          "4294967295",
          "maximum concurrent calls per connection");
  static final Flag ENABLE_GRPC_GATEWAY =
      flag("enable-grpc-gateway", SWITCH, "true", "serve the JSON gateway under /v3/");
  static final Flag KEEPALIVE_MIN_TIME =
      flag(
          "grpc-keepalive-min-time",
          DURATION,
          "5s",
          "clients that ping more often than this are disconnected");
  static final Flag KEEPALIVE_INTERVAL =
      flag(
          "grpc-keepalive-interval",
          DURATION,
          "2h",
          "how often to ping an idle connection; 0 for never");
  static final Flag KEEPALIVE_TIMEOUT =
      flag(
          "grpc-keepalive-timeout",
          DURATION,
          "20s",
          "how long to wait for the reply to a ping; 0 for no limit");
  static final Flag WATCH_PROGRESS_NOTIFY_INTERVAL =
      flag(
          "experimental-watch-progress-notify-interval",
          DURATION,
          "10m",
          "how often idle watchers get the progress notifications that they asked for");

  static final Flag INITIAL_ADVERTISE_PEER_URLS =
      flag(
          "initial-advertise-peer-urls",
          URLS,
          "http://localhost:2380",
          "this member's peer URLs, as others reach them");
  static final Flag INITIAL_CLUSTER =
      flag(
          "initial-cluster",
          LIST,
          "",
          "all members of a new cluster: name=url,...; only this member if not set");
  static final Flag INITIAL_CLUSTER_STATE =
      flag("initial-cluster-state", TEXT, "new", "new, or existing for a member that was added");
  static final Flag INITIAL_CLUSTER_TOKEN =
      flag(
          "initial-cluster-token",
          TEXT,
          "etcd-cluster",
          "distinguishes clusters that are created with the same URLs");
  static final Flag ADVERTISE_CLIENT_URLS =
      flag(
          "advertise-client-urls",
          URLS,
          "http://localhost:2379",
          "this member's client URLs, as clients reach them");
  static final Flag STRICT_RECONFIG_CHECK =
      flag(
          "strict-reconfig-check",
          SWITCH,
          "true",
          "reject membership changes that would lose the quorum");
  static final Flag AUTO_COMPACTION_MODE =
      flag(
          "auto-compaction-mode",
          TEXT,
          "periodic",
          "periodic (keep a duration) or revision (keep a number of revisions)");
  static final Flag AUTO_COMPACTION_RETENTION =
      flag(
          "auto-compaction-retention",
          TEXT,
          "0",
          "what to keep: a duration (a bare number is hours) or revisions; 0 keeps all");
  static final Flag FORCE_NEW_CLUSTER =
      flag(
          "force-new-cluster",
          SWITCH,
          "false",
          "start a one-member cluster from this member's data, for disaster recovery");

  static final Flag CERT_FILE =
      flag("cert-file", TEXT, "", "the certificate presented to clients, PEM");
  static final Flag KEY_FILE = flag("key-file", TEXT, "", "its key, PEM");
  static final Flag CLIENT_CERT_AUTH =
      flag(
          "client-cert-auth",
          SWITCH,
          "false",
          "require client certificates signed by the trusted CA");
  static final Flag CLIENT_CRL_FILE =
      flag("client-crl-file", TEXT, "", "revocation list for client certificates");
  static final Flag CLIENT_CERT_ALLOWED_HOSTNAME =
      flag("client-cert-allowed-hostname", LIST, "", "host names allowed in client certificates");
  static final Flag TRUSTED_CA_FILE =
      flag("trusted-ca-file", TEXT, "", "the CA of client certificates, PEM");
  static final Flag AUTO_TLS =
      flag(
          "auto-tls", SWITCH, "false", "generate a self-signed certificate for client connections");
  static final Flag PEER_CERT_FILE =
      flag("peer-cert-file", TEXT, "", "the certificate presented to peers, PEM");
  static final Flag PEER_KEY_FILE = flag("peer-key-file", TEXT, "", "its key, PEM");
  static final Flag PEER_CLIENT_CERT_AUTH =
      flag(
          "peer-client-cert-auth",
          SWITCH,
          "false",
          "require peer certificates signed by the trusted CA");
  static final Flag PEER_CRL_FILE =
      flag("peer-crl-file", TEXT, "", "revocation list for peer certificates");
  static final Flag PEER_TRUSTED_CA_FILE =
      flag("peer-trusted-ca-file", TEXT, "", "the CA of peer certificates, PEM");
  static final Flag PEER_CERT_ALLOWED_HOSTNAME =
      flag("peer-cert-allowed-hostname", LIST, "", "host names allowed in peer certificates");
  static final Flag PEER_CERT_ALLOWED_CN =
      flag("peer-cert-allowed-cn", LIST, "", "common names allowed in peer certificates");
  static final Flag PEER_AUTO_TLS =
      flag(
          "peer-auto-tls",
          SWITCH,
          "false",
          "generate a self-signed certificate for peer connections");
  static final Flag SELF_SIGNED_CERT_VALIDITY =
      flag(
          "self-signed-cert-validity",
          NUMBER,
          "1",
          "validity of self-signed certificates, in years");
  static final Flag CIPHER_SUITES =
      flag("cipher-suites", LIST, "", "TLS 1.2 cipher suites to allow; the JDK's if not set");
  static final Flag TLS_MIN_VERSION = flag("tls-min-version", TEXT, "TLS1.2", "TLS1.2 or TLS1.3");
  static final Flag TLS_MAX_VERSION = flag("tls-max-version", TEXT, "", "TLS1.2 or TLS1.3");
  static final Flag CORS =
      flag("cors", LIST, "*", "origins allowed to call the gateway from a browser (CORS)");
  static final Flag HOST_WHITELIST =
      flag("host-whitelist", LIST, "*", "host names accepted in HTTP requests without TLS");

  static final Flag AUTH_TOKEN =
      flag(
          "auth-token",
          TEXT,
          "simple",
          "simple, or jwt,pub-key=...,priv-key=...,sign-method=...,ttl=...");
  static final Flag BCRYPT_COST =
      flag("bcrypt-cost", NUMBER, "10", "bcrypt cost for passwords, 4 to 31");
  static final Flag AUTH_TOKEN_TTL =
      flag("auth-token-ttl", NUMBER, "300", "seconds until an unused simple token expires");

  static final Flag METRICS =
      flag("metrics", TEXT, "basic", "basic, or extensive to add gRPC latency histograms");
  static final Flag LOG_LEVEL =
      flag("log-level", TEXT, "info", "debug, info, warn, error, panic or fatal");
  static final Flag LOG_OUTPUTS = flag("log-outputs", LIST, "default", "stdout, stderr, or files");
  static final Flag LOG_FORMAT =
      flag("log-format", TEXT, "console", "console, or json in etcd's format");
  static final Flag LEASE_CHECKPOINT =
      flag(
          "experimental-enable-lease-checkpoint",
          SWITCH,
          "false",
          "keep the remaining TTL of leases across leader changes");
  static final Flag LEASE_CHECKPOINT_PERSIST =
      flag(
          "experimental-enable-lease-checkpoint-persist",
          SWITCH,
          "false",
          "keep it across restarts too");
  static final Flag COMPACTION_BATCH_LIMIT =
      flag(
          "experimental-compaction-batch-limit",
          NUMBER,
          "1000",
          "revisions removed in each compaction batch");
  static final Flag COMPACTION_SLEEP_INTERVAL =
      flag(
          "experimental-compaction-sleep-interval",
          DURATION,
          "10ms",
          "pause between compaction batches");
  static final Flag INITIAL_CORRUPT_CHECK =
      flag(
          "experimental-initial-corrupt-check",
          SWITCH,
          "false",
          "check for corruption against the other members before serving");
  static final Flag CORRUPT_CHECK_TIME =
      flag(
          "experimental-corrupt-check-time",
          DURATION,
          "0s",
          "how often the leader compares all members; 0 for never");
  static final Flag COMPACT_HASH_CHECK_ENABLED =
      flag(
          "experimental-compact-hash-check-enabled",
          SWITCH,
          "false",
          "the leader compares the members' hashes from each compaction");
  static final Flag COMPACT_HASH_CHECK_TIME =
      flag(
          "experimental-compact-hash-check-time",
          DURATION,
          "1m",
          "how often the leader compares those hashes");
  static final Flag FEATURE_GATES =
      flag(
          "feature-gates",
          LIST,
          "",
          "as in etcd 3.6 and later: InitialCorruptCheck=true, CompactHashCheck,"
              + " LeaseCheckpoint");
  static final Flag UNSAFE_NO_FSYNC =
      flag(
          "unsafe-no-fsync",
          SWITCH,
          "false",
          "reply before data is on disk; a crash can lose writes");

  static {
    pointless("wal-dir", TEXT, "", "the engine keeps its log in the data directory");
    pointless(
        "initial-election-tick-advance", SWITCH, "true", "the Raft library handles elections");
    pointless("max-snapshots", NUMBER, "5", "there are no raft snapshot files to keep");
    pointless("max-wals", NUMBER, "5", "there are no etcd WAL files to keep");
    pointless("backend-bbolt-freelist-type", TEXT, "map", "the engine is not bbolt");
    pointless(
        "backend-batch-interval", DURATION, "0s", "every batch is synced to disk before the reply");
    pointless("backend-batch-limit", NUMBER, "0", "a batch contains whatever is queued");
    pointless("socket-reuse-port", SWITCH, "false", "listeners do not share ports");
    pointless("socket-reuse-address", SWITCH, "false", "Java uses the platform's default");
    pointless("raft-read-timeout", DURATION, "5s", "the Raft library provides the peer protocol");
    pointless("raft-write-timeout", DURATION, "5s", "the Raft library provides the peer protocol");
    pointless("pre-vote", SWITCH, "true", "always on");
    pointless("enable-v2", SWITCH, "false", "there is no v2 API");
    pointless("v2-deprecation", TEXT, "not-yet", "there is no v2 API");
    pointless("discovery", TEXT, "", "there is no discovery service");
    pointless("discovery-fallback", TEXT, "proxy", "there is no discovery service");
    pointless("discovery-proxy", TEXT, "", "there is no discovery service");
    pointless("discovery-srv", TEXT, "", "DNS discovery is not supported");
    pointless("discovery-srv-name", TEXT, "", "DNS discovery is not supported");
    pointless("discovery-endpoints", LIST, "", "there is no discovery service");
    pointless("discovery-token", TEXT, "", "there is no discovery service");
    pointless("discovery-dial-timeout", DURATION, "2s", "there is no discovery service");
    pointless("discovery-request-timeout", DURATION, "5s", "there is no discovery service");
    pointless("discovery-keepalive-time", DURATION, "2s", "there is no discovery service");
    pointless("discovery-keepalive-timeout", DURATION, "6s", "there is no discovery service");
    pointless("discovery-insecure-transport", SWITCH, "true", "there is no discovery service");
    pointless(
        "discovery-insecure-skip-tls-verify", SWITCH, "false", "there is no discovery service");
    pointless("discovery-cert", TEXT, "", "there is no discovery service");
    pointless("discovery-key", TEXT, "", "there is no discovery service");
    pointless("discovery-cacert", TEXT, "", "there is no discovery service");
    pointless("discovery-user", TEXT, "", "there is no discovery service");
    pointless("discovery-password", TEXT, "", "there is no discovery service");
    pointless("client-cert-file", TEXT, "", "the gateway does not dial the server");
    pointless("client-key-file", TEXT, "", "the gateway does not dial the server");
    pointless("peer-client-cert-file", TEXT, "", "members use a single certificate");
    pointless("peer-client-key-file", TEXT, "", "members use a single certificate");
    pointless("enable-pprof", SWITCH, "false", "use the JDK's own tools");
    pointless("logger", TEXT, "zap", "there is one logger");
    pointless("enable-log-rotation", SWITCH, "false", "use logrotate or the log's collector");
    pointless("log-rotation-config-json", TEXT, "", "use logrotate or the log's collector");
    pointless("proxy", TEXT, "off", "there is no v2 proxy");
    pointless("proxy-failure-wait", NUMBER, "5000", "there is no v2 proxy");
    pointless("proxy-refresh-interval", NUMBER, "30000", "there is no v2 proxy");
    pointless("proxy-dial-timeout", NUMBER, "1000", "there is no v2 proxy");
    pointless("proxy-write-timeout", NUMBER, "5000", "there is no v2 proxy");
    pointless("proxy-read-timeout", NUMBER, "0", "there is no v2 proxy");
    pointless("experimental-enable-distributed-tracing", SWITCH, "false", "no traces are sent");
    pointless("experimental-distributed-tracing-address", TEXT, "", "no traces are sent");
    pointless("experimental-distributed-tracing-service-name", TEXT, "", "no traces are sent");
    pointless("experimental-distributed-tracing-instance-id", TEXT, "", "no traces are sent");
    pointless("experimental-distributed-tracing-sampling-rate", NUMBER, "0", "no traces are sent");
    pointless("experimental-enable-v2v3", TEXT, "", "there is no v2 API");
    pointless(
        "experimental-peer-skip-client-san-verification",
        SWITCH,
        "false",
        "host names are always verified");
    pointless("experimental-downgrade-check-time", DURATION, "5s", "downgrades are not supported");
    pointless(
        "experimental-memory-mlock", SWITCH, "false", "the engine does not memory-map its files");
    pointless("experimental-warning-apply-duration", DURATION, "100ms", "see the metrics");
    pointless("experimental-warning-unary-request-duration", DURATION, "300ms", "see the metrics");
    pointless(
        "experimental-txn-mode-write-with-shared-buffer",
        SWITCH,
        "true",
        "there is no such buffer");
    pointless(
        "experimental-bootstrap-defrag-threshold-megabytes",
        NUMBER,
        "0",
        "space is reclaimed automatically");
    pointless(
        "experimental-stop-grpc-service-on-defrag",
        SWITCH,
        "false",
        "defragmentation does not block requests");
    pointless("experimental-max-learners", NUMBER, "1", "one learner at a time");
  }

  private Flags() {}

  private static Flag flag(String name, Kind kind, String fallback, String help) {
    return add(new Flag(name, kind, fallback, help, Use.WORKS));
  }

  private static void pointless(String name, Kind kind, String fallback, String why) {
    add(new Flag(name, kind, fallback, why, Use.POINTLESS));
  }

  private static Flag add(Flag flag) {
    ALL.add(flag);
    flag.names().forEach(name -> BY_NAME.put(name, flag));
    return flag;
  }

  static List<Flag> all() {
    return List.copyOf(ALL);
  }

  static Optional<Flag> named(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }

  /** The name that {@code typed} was probably meant to be. */
  static String nearest(String typed) {
    return Spelling.nearest(typed, BY_NAME.keySet()).orElseThrow();
  }
}
