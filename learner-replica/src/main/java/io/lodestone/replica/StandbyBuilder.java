package io.lodestone.replica;

import com.google.common.base.Preconditions;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.Consent;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.server.config.StoreConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Collects the options of a {@link Standby}. Each has a default. Confined to one thread. */
@NullMarked
public final class StandbyBuilder {
  public static final Duration DEFAULT_VERIFY_INTERVAL = Duration.ofHours(6);

  private final Standby.RepositoryOpener repository;
  private final List<String> flags = new ArrayList<>();
  private String dataDir = ReplicaBuilder.DEFAULT_DATA_DIR;
  private String listenClientUrls = ReplicaBuilder.DEFAULT_LISTEN_CLIENT_URLS;
  private Optional<String> lineage = Optional.empty();
  private Duration delay = Duration.ZERO;
  private Optional<RecoveryTarget> at = Optional.empty();
  private Duration verifyInterval = DEFAULT_VERIFY_INTERVAL;
  private Consent consent = Consent.NONE;
  private ReplicaListener listener = ReplicaListener.SILENT;

  StandbyBuilder(Standby.RepositoryOpener repository) {
    this.repository = repository;
  }

  /** Sets where the copy is kept. A later run with the same directory continues the copy. */
  @CanIgnoreReturnValue
  public StandbyBuilder dataDir(Path directory) {
    return dataDir(directory.toString());
  }

  /** The same for a path as etcd's flag takes it. */
  @CanIgnoreReturnValue
  public StandbyBuilder dataDir(String directory) {
    dataDir = directory;
    return this;
  }

  /** Sets where the copy is served: URLs with ports, separated by commas. */
  @CanIgnoreReturnValue
  public StandbyBuilder listenClientUrls(String urls) {
    listenClientUrls = urls;
    return this;
  }

  /** Adds flags of etcd for the server. Those about peers and quotas apply after a promotion. */
  @CanIgnoreReturnValue
  public StandbyBuilder flags(String... etcdFlags) {
    flags.addAll(List.of(etcdFlags));
    return this;
  }

  /** Names the lineage, for a repository that has several to choose from. */
  @CanIgnoreReturnValue
  public StandbyBuilder lineage(String name) {
    lineage = Optional.of(name.strip());
    return this;
  }

  /** Serves the state of this long ago, so that a mistake can be stopped before it arrives. */
  @CanIgnoreReturnValue
  public StandbyBuilder delay(Duration time) {
    Preconditions.checkArgument(!time.isNegative(), "a delay of %s is negative", time);
    delay = time;
    return this;
  }

  /** Serves one moment, and does not follow. */
  @CanIgnoreReturnValue
  public StandbyBuilder at(RecoveryTarget moment) {
    at = Optional.of(moment);
    return this;
  }

  /**
   * Sets how often to prove the backup. Each time, the newest base and the log after it are read.
   */
  @CanIgnoreReturnValue
  public StandbyBuilder verifyInterval(Duration interval) {
    Preconditions.checkArgument(
        interval.toMillis() > 0, "an interval of %s is too short", interval);
    verifyInterval = interval;
    return this;
  }

  /** Accepts harms, such as serving clients whom the cluster would turn away. */
  @CanIgnoreReturnValue
  public StandbyBuilder accepting(Consent harms) {
    consent = harms;
    return this;
  }

  /** Reports progress to {@code listener}. */
  @CanIgnoreReturnValue
  public StandbyBuilder listener(ReplicaListener listener) {
    this.listener = listener;
    return this;
  }

  /**
   * Makes the standby, which does not open the repository yet.
   *
   * @throws io.lodestone.settings.InvalidConfigException if a URL or one of etcd's flags is wrong
   * @throws IllegalArgumentException if both a delay and a moment are given
   */
  public Standby build() {
    Preconditions.checkArgument(at.isEmpty() || delay.isZero(), "one moment cannot be delayed");
    StoreConfig serving = ReplicaBuilder.serving(dataDir, listenClientUrls, flags);
    return new Standby(
        new StandbyOptions(repository, serving, lineage, delay, at, verifyInterval, consent),
        listener);
  }
}
