package io.lodestone.replica;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.Consent;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.replica.remedy.ReplicaRemedy;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.owner.Ownership;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.server.config.StoreConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Collects the options of a {@link Replica}. Each has a default. Confined to one thread. */
@NullMarked
public final class ReplicaBuilder {
  public static final String DEFAULT_DATA_DIR = "default.replica";
  public static final String DEFAULT_LISTEN_CLIENT_URLS = "http://127.0.0.1:2389";
  public static final Duration DEFAULT_POLL_INTERVAL = Duration.ofSeconds(1);
  public static final ReplicaMode DEFAULT_MODE = ReplicaMode.WATCH;

  /** etcd's advised maximum: a promoted copy must not meet a quota that its source did not have. */
  private static final long DEFAULT_QUOTA_BYTES = 8L << 30;

  private static final String QUOTA = "--quota-backend-bytes";
  private static final String ADVERTISE = "--advertise-client-urls";
  private static final List<String> PEER_FLAGS =
      List.of("--listen-peer-urls", "--initial-advertise-peer-urls");

  private final ClientOptions source;
  private final List<String> flags = new ArrayList<>();
  private String dataDir = DEFAULT_DATA_DIR;
  private String listenClientUrls = DEFAULT_LISTEN_CLIENT_URLS;
  private Duration pollInterval = DEFAULT_POLL_INTERVAL;
  private ReplicaMode mode = DEFAULT_MODE;
  private boolean forwards = true;
  private Optional<Duration> verifyInterval = Optional.empty();
  private Optional<Repository> repository = Optional.empty();
  private Consent consent = Consent.NONE;
  private ReplicaListener listener = ReplicaListener.SILENT;

  ReplicaBuilder(ClientOptions source) {
    this.source = source;
  }

  /** Sets where the copy is kept. A later run with the same directory continues the copy. */
  @CanIgnoreReturnValue
  public ReplicaBuilder dataDir(Path directory) {
    return dataDir(directory.toString());
  }

  /** The same for a path as etcd's flag takes it. */
  @CanIgnoreReturnValue
  public ReplicaBuilder dataDir(String directory) {
    dataDir = directory;
    return this;
  }

  /** Sets where the copy is served: URLs with ports, separated by commas. */
  @CanIgnoreReturnValue
  public ReplicaBuilder listenClientUrls(String urls) {
    listenClientUrls = urls;
    return this;
  }

  /** Adds flags of etcd for the replica's server, such as {@code --cert-file=server.pem}. */
  @CanIgnoreReturnValue
  public ReplicaBuilder flags(String... etcdFlags) {
    flags.addAll(List.of(etcdFlags));
    return this;
  }

  /**
   * Sets how to follow the source. {@link ReplicaMode#RAFT} needs etcd's {@link #flags} {@code
   * --listen-peer-urls} and {@code --initial-advertise-peer-urls}.
   */
  @CanIgnoreReturnValue
  public ReplicaBuilder mode(ReplicaMode mode) {
    this.mode = mode;
    return this;
  }

  /** Refuses requests that change something. By default they are forwarded to the source. */
  @CanIgnoreReturnValue
  public ReplicaBuilder readOnly() {
    forwards = false;
    return this;
  }

  /** Sets how often to poll leases and compactions, which a watch does not report. */
  @CanIgnoreReturnValue
  public ReplicaBuilder pollInterval(Duration interval) {
    pollInterval = interval;
    return this;
  }

  /**
   * Compares HashKV with the source this often. By default it is never compared, since a member of
   * etcd answers no writes meanwhile.
   */
  @CanIgnoreReturnValue
  public ReplicaBuilder verifyInterval(Duration interval) {
    verifyInterval = Optional.of(interval);
    return this;
  }

  /**
   * Takes the first base from these backups of the source, which then sends only what came later. A
   * promotion takes from them what the replica has missed. The caller closes the repository after
   * the run.
   */
  @CanIgnoreReturnValue
  public ReplicaBuilder fromRepository(Repository backups) {
    repository = Optional.of(backups);
    return this;
  }

  /** Accepts harms, such as serving clients whom the cluster would turn away. */
  @CanIgnoreReturnValue
  public ReplicaBuilder accepting(Consent harms) {
    consent = harms;
    return this;
  }

  /** Reports progress to {@code listener}. */
  @CanIgnoreReturnValue
  public ReplicaBuilder listener(ReplicaListener listener) {
    this.listener = listener;
    return this;
  }

  /**
   * Makes the replica, which contacts no cluster yet.
   *
   * @throws io.lodestone.settings.InvalidConfigException if a URL or one of etcd's flags is wrong
   * @throws IllegalArgumentException if the options do not fit the mode
   */
  public Replica build() {
    if (mode == ReplicaMode.RAFT && repository.isPresent()) {
      throw new IllegalArgumentException(
          "a learner takes its base from the leader, not from a repository");
    }
    if (mode == ReplicaMode.RAFT && !PEER_FLAGS.stream().allMatch(flag -> hasFlag(flags, flag))) {
      throw new IllegalArgumentException("a learner needs etcd's flags " + PEER_FLAGS);
    }
    Optional<ReplicaOptions.Seed> seed =
        repository.map(backups -> clusterId -> historyOf(clusterId, backups));
    return new Replica(
        new ReplicaOptions(
            source,
            pollInterval,
            serving(dataDir, listenClientUrls, flags),
            forwards,
            verifyInterval,
            seed,
            mode,
            consent),
        repository,
        listener);
  }

  static StoreConfig serving(String dataDir, String listenClientUrls, List<String> flags) {
    List<String> all =
        new ArrayList<>(List.of("--data-dir", dataDir, "--listen-client-urls", listenClientUrls));
    if (!hasFlag(flags, ADVERTISE)) {
      all.addAll(List.of(ADVERTISE, listenClientUrls));
    }
    if (!hasFlag(flags, QUOTA)) {
      all.add(QUOTA + "=" + DEFAULT_QUOTA_BYTES);
    }
    all.addAll(flags);
    return StoreConfig.read(all, Map.of());
  }

  private static boolean hasFlag(List<String> flags, String name) {
    return flags.stream().anyMatch(flag -> flag.startsWith(name));
  }

  private RepositorySource historyOf(long clusterId, Repository repository) throws IOException {
    try (EtcdConnection cluster = EtcdConnection.open(source)) {
      return new Ownership(
              repository,
              ConfiguredCluster.here(Optional.empty(), source.endpoints()),
              cluster::range)
          .newest(clusterId)
          .map(lineage -> new RepositorySource(repository, lineage))
          .map(RepositorySource::withoutDetours)
          .orElseThrow(
              () ->
                  new LodestoneException(
                          "the repository has no backup of cluster " + Long.toHexString(clusterId),
                          "check the repository, or leave it out to copy the cluster itself")
                      .remediedBy(ReplicaRemedy.REPOSITORY));
    }
  }
}
