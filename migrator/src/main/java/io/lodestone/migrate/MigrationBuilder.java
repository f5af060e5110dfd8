package io.lodestone.migrate;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.client.ClientOptions;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.MigrationOptions.Hooks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Collects the options of a {@link Migration}. One of {@link #toDataDir}, {@link #toStoreDir},
 * {@link #toSeed} and {@link #toRunning} is required; all else has a default. Confined to one
 * thread.
 */
@NullMarked
public final class MigrationBuilder {
  public static final Path DEFAULT_DIRECTORY = Path.of("default.migration");
  public static final FenceKind DEFAULT_FENCE = FenceKind.ALARM;
  public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);
  public static final Duration DEFAULT_POLL_INTERVAL = Duration.ofSeconds(1);
  public static final Duration DEFAULT_LEASE_GRACE = Duration.ofSeconds(30);

  private final ClientOptions source;
  private final ClientOptions destination;
  private Path directory = DEFAULT_DIRECTORY;
  private Optional<DestinationSeed> seed = Optional.empty();
  private boolean running;
  private boolean lateSeed;
  private FenceKind fence = DEFAULT_FENCE;
  private Hooks hooks = Hooks.NONE;
  private boolean cutoverWhenSteady;
  private boolean keepRollback;
  private Duration timeout = DEFAULT_TIMEOUT;
  private Duration pollInterval = DEFAULT_POLL_INTERVAL;
  private Duration leaseGrace = DEFAULT_LEASE_GRACE;
  private Optional<ProxyFleet> proxies = Optional.empty();
  private Optional<ClientSwitch> clients = Optional.empty();
  private MigrationListener listener = MigrationListener.SILENT;

  MigrationBuilder(ClientOptions source, ClientOptions destination) {
    this.source = source;
    this.destination = destination;
  }

  MigrationBuilder(MigrationOptions options) {
    this(options.source(), options.destination());
    directory = options.directory();
    seed = options.seed();
    running = seed.isEmpty();
    lateSeed = options.lateSeed();
    fence = options.fence();
    hooks = options.hooks();
    cutoverWhenSteady = options.cutoverWhenSteady();
    keepRollback = options.keepWayBack();
    timeout = options.timeout();
    pollInterval = options.pollInterval();
    leaseGrace = options.leaseGrace();
    proxies = options.proxies();
  }

  /** Sets where the journal is kept. A later run with the same directory continues this one. */
  @CanIgnoreReturnValue
  public MigrationBuilder directory(Path directory) {
    this.directory = directory;
    return this;
  }

  /** Writes the data directory of each member of a new etcd cluster to {@code parent/<name>}. */
  @CanIgnoreReturnValue
  public MigrationBuilder toDataDir(Path parent, ClusterSpec cluster) {
    Map<String, Path> directories = new LinkedHashMap<>();
    for (MemberSpec member : cluster.members()) {
      directories.put(member.name(), parent.resolve(member.name()));
    }
    return toSeed(new NewEtcdDirectories(cluster, directories));
  }

  /** Writes the data directory of a new Lodestone store. */
  @CanIgnoreReturnValue
  public MigrationBuilder toStoreDir(Path dataDir) {
    return toSeed(new NewStoreDirectory(dataDir));
  }

  /** Lets {@code seed} write the destination's initial data. */
  @CanIgnoreReturnValue
  public MigrationBuilder toSeed(DestinationSeed seed) {
    this.seed = Optional.of(seed);
    return this;
  }

  /** Fills a destination that runs and is empty through its API. Users and roles are not copied. */
  @CanIgnoreReturnValue
  public MigrationBuilder toRunning() {
    running = true;
    return this;
  }

  /**
   * Completes the destination's data only once the source is fenced; writers wait for that. This
   * suits a source that writes faster than a destination can replay.
   */
  @CanIgnoreReturnValue
  public MigrationBuilder lateSeed() {
    lateSeed = true;
    return this;
  }

  /** Sets how writes on the source are stopped for the cutover. */
  @CanIgnoreReturnValue
  public MigrationBuilder fence(FenceKind fence) {
    this.fence = fence;
    return this;
  }

  /** Sets the shell commands that run between the phases. */
  @CanIgnoreReturnValue
  public MigrationBuilder hooks(Hooks hooks) {
    this.hooks = hooks;
    return this;
  }

  /** Moves the clients by {@code clients}, in place of the cutover and rollback commands. */
  @CanIgnoreReturnValue
  public MigrationBuilder clients(ClientSwitch clients) {
    this.clients = Optional.of(clients);
    return this;
  }

  /** Lets these proxies hold the clients' writes at a cutover or rollback, and switches them. */
  @CanIgnoreReturnValue
  public MigrationBuilder proxies(ProxyFleet proxies) {
    this.proxies = Optional.of(proxies);
    return this;
  }

  /** Continues with the cutover without waiting for {@link Migration#cutOver}. */
  @CanIgnoreReturnValue
  public MigrationBuilder cutoverWhenSteady() {
    cutoverWhenSteady = true;
    return this;
  }

  /**
   * Copies every write after the cutover back to the source, until {@link Migration#rollback} or
   * {@link Migration#finish}.
   */
  @CanIgnoreReturnValue
  public MigrationBuilder keepRollback() {
    keepRollback = true;
    return this;
  }

  /** Sets how long to wait for the destination to start or come back, and for a shell command. */
  @CanIgnoreReturnValue
  public MigrationBuilder timeout(Duration timeout) {
    this.timeout = timeout;
    return this;
  }

  /** Sets how often to poll leases and compactions, which a watch does not report. */
  @CanIgnoreReturnValue
  public MigrationBuilder pollInterval(Duration pollInterval) {
    this.pollInterval = pollInterval;
    return this;
  }

  /** Sets how long all leases are kept alive after the cutover, for clients on their way. */
  @CanIgnoreReturnValue
  public MigrationBuilder leaseGrace(Duration leaseGrace) {
    this.leaseGrace = leaseGrace;
    return this;
  }

  /** Reports phases and progress to {@code listener}. */
  @CanIgnoreReturnValue
  public MigrationBuilder listener(MigrationListener listener) {
    this.listener = listener;
    return this;
  }

  /**
   * Makes the migration, which contacts no cluster yet.
   *
   * @throws IllegalArgumentException if the options do not fit together
   */
  public Migration build() {
    return new Migration(options(), listener, clients);
  }

  /**
   * Returns the options without the listener and the client switch. Fails as {@link #build} does.
   */
  public MigrationOptions options() {
    if (running == seed.isPresent()) {
      throw new IllegalArgumentException(
          "a migration needs one destination: toDataDir, toStoreDir, toSeed or toRunning");
    }
    if (fence == FenceKind.HOOK && (hooks.fence().isEmpty() || hooks.unfence().isEmpty())) {
      throw new IllegalArgumentException("the fence HOOK needs a fence and an unfence command");
    }
    return new MigrationOptions(
        source,
        destination,
        directory,
        seed,
        lateSeed,
        fence,
        hooks,
        cutoverWhenSteady,
        keepRollback,
        timeout,
        pollInterval,
        leaseGrace,
        proxies);
  }
}
