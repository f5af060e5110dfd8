package io.lodestone.migrate;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.Consent;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.TlsOptions;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.MigrationOptions.Hooks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Collects the options of a {@link Migration}. One of {@link #toDataDir}, {@link #toStoreDir},
 * {@link #toSeed}, {@link #toRunning} and {@link #byMembers} is required; all else has a default.
 * Confined to one thread.
 */
@NullMarked
public final class MigrationBuilder {
  public static final Path DEFAULT_DIRECTORY = Path.of("default.migration");
  public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);

  private final ClientOptions source;
  private final ClientOptions destination;
  private final MigrationSettings settings;
  private Path directory = DEFAULT_DIRECTORY;
  private Optional<DestinationSeed> seed = Optional.empty();
  private Optional<ProxyFleet> proxies = Optional.empty();
  private Optional<ClientSwitch> clients = Optional.empty();
  private Consent consent = Consent.NONE;
  private Optional<Path> commandDirectory = Optional.empty();
  private Optional<TlsOptions> peerTls = Optional.empty();
  private List<MemberSpec> newMembers = List.of();
  private Optional<MemberHosts> hosts = Optional.empty();
  private Optional<SourceRetirement> retirement = Optional.empty();
  private Optional<Machines> machines = Optional.empty();
  private MigrationListener listener = MigrationListener.SILENT;

  MigrationBuilder(ClientOptions source, ClientOptions destination) {
    this(source, destination, new MigrationSettings());
  }

  /** Begins with a copy of the settings that a command line or a file has given. */
  public MigrationBuilder(
      ClientOptions source, ClientOptions destination, MigrationSettings settings) {
    this.source = source;
    this.destination = destination;
    this.settings = settings.copy();
  }

  MigrationBuilder(MigrationOptions options) {
    this(options.source(), options.destination(), options.settings());
    directory = options.directory();
    seed = options.seed();
    proxies = options.proxies();
    peerTls = options.peerTls();
    newMembers = options.newMembers();
    hosts = options.hosts();
    retirement = options.retirement();
    machines = options.machines();
    consent = options.consent();
    commandDirectory = options.commandDirectory();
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

  /**
   * Fills a destination that runs and is empty through its API. Users and roles are copied with
   * {@link #copyUsers}, or if the destination has none and would otherwise serve strangers.
   */
  @CanIgnoreReturnValue
  public MigrationBuilder toRunning() {
    settings.toRunning = true;
    return this;
  }

  /** Replaces the users, roles and passwords of a running destination by those of the source. */
  @CanIgnoreReturnValue
  public MigrationBuilder copyUsers() {
    settings.copyUsers = Optional.of(true);
    return this;
  }

  /**
   * Ships revisions as log entries to the members of {@link #toDataDir}; see {@link
   * MigrationMethod#BY_LOG}.
   */
  @CanIgnoreReturnValue
  public MigrationBuilder byLog() {
    settings.byLog = true;
    return this;
  }

  /**
   * Sets the files for {@link #byLog} and peer URLs with https; by default those of the
   * destination.
   */
  @CanIgnoreReturnValue
  public MigrationBuilder peerTls(TlsOptions tls) {
    peerTls = Optional.of(tls);
    return this;
  }

  /**
   * Replaces the source's members by these, which are in the order of the destination's endpoints.
   */
  @CanIgnoreReturnValue
  public MigrationBuilder byMembers(List<MemberSpec> members) {
    settings.byMembers = true;
    newMembers = members;
    return this;
  }

  /**
   * Lets {@link #byMembers} start, reconfigure and retire what runs on these machines. With {@link
   * #byLog}, they set up the new members, and {@link #hosts} start them. The hooks run as well.
   * Each run and each plan closes {@code machines} at its end.
   */
  @CanIgnoreReturnValue
  public MigrationBuilder machines(Machines machines) {
    this.machines = Optional.of(machines);
    return this;
  }

  /** Lets {@code hosts} start the members of {@link #toDataDir}, in place of a start command. */
  @CanIgnoreReturnValue
  public MigrationBuilder hosts(MemberHosts hosts) {
    this.hosts = Optional.of(hosts);
    return this;
  }

  /** Ends the migration by letting {@code retirement} stop the source. */
  @CanIgnoreReturnValue
  public MigrationBuilder retirement(SourceRetirement retirement) {
    this.retirement = Optional.of(retirement);
    return this;
  }

  /** Sets whether HashKV is compared while writers wait, or afterwards. */
  @CanIgnoreReturnValue
  public MigrationBuilder hashTiming(HashTiming hashTiming) {
    settings.hashTiming = hashTiming;
    return this;
  }

  /**
   * Completes the destination's data only once the source is fenced; writers wait for that. This
   * suits a source that writes faster than a destination can replay.
   */
  @CanIgnoreReturnValue
  public MigrationBuilder lateSeed() {
    settings.lateSeed = true;
    return this;
  }

  /** Lets the migration go on despite these harms. */
  @CanIgnoreReturnValue
  public MigrationBuilder accept(Consent harms) {
    consent = harms;
    return this;
  }

  /** Sets the working directory of the shell commands. */
  @CanIgnoreReturnValue
  public MigrationBuilder commandDirectory(Path folder) {
    commandDirectory = Optional.of(folder);
    return this;
  }

  /** Sets how writes on the source are stopped for the cutover. */
  @CanIgnoreReturnValue
  public MigrationBuilder fence(FenceKind fence) {
    settings.fence = fence;
    return this;
  }

  /** Sets the shell commands that run between the phases. */
  @CanIgnoreReturnValue
  public MigrationBuilder hooks(Hooks hooks) {
    settings.startCommand = hooks.start();
    settings.stopCommand = hooks.stop();
    settings.fenceCommand = hooks.fence();
    settings.unfenceCommand = hooks.unfence();
    settings.cutoverCommand = hooks.cutover();
    settings.rollbackCommand = hooks.rollback();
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
    settings.cutoverWhenSteady = true;
    return this;
  }

  /**
   * Records the destination's writes on disk and keeps the source's leases alive, until {@link
   * Migration#finish}. {@link Migration#rollback} replays the writes on the source.
   */
  @CanIgnoreReturnValue
  public MigrationBuilder keepRollback() {
    settings.keepRollback = true;
    return this;
  }

  /** Sets how long to wait for the destination to start or come back, and for a shell command. */
  @CanIgnoreReturnValue
  public MigrationBuilder timeout(Duration timeout) {
    settings.timeout = timeout;
    return this;
  }

  /** Sets how often to poll leases and compactions, which a watch does not report. */
  @CanIgnoreReturnValue
  public MigrationBuilder pollInterval(Duration pollInterval) {
    settings.pollInterval = pollInterval;
    return this;
  }

  /** Sets how long all leases are kept alive after the cutover, for clients on their way. */
  @CanIgnoreReturnValue
  public MigrationBuilder leaseGrace(Duration leaseGrace) {
    settings.leaseGrace = leaseGrace;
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
    return ServiceLoader.load(Migration.Provider.class, Migration.class.getClassLoader())
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "the jar of lodestone-migrator has lost its META-INF/services"))
        .create(options(), listener, clients);
  }

  /**
   * Returns the options without the listener and the client switch. Fails as {@link #build} does.
   */
  public MigrationOptions options() {
    if (Stream.of(settings.toRunning, seed.isPresent(), settings.byMembers).filter(is -> is).count()
        != 1) {
      throw new IllegalArgumentException(
          "a migration needs one destination: toDataDir, toStoreDir, toSeed, toRunning or byMembers");
    }
    boolean seededEarly =
        seed.filter(NewEtcdDirectories.class::isInstance).isPresent() && !settings.lateSeed;
    if ((settings.byLog || hosts.isPresent()) && !seededEarly) {
      throw new IllegalArgumentException("byLog and hosts need toDataDir, and no late seed");
    }
    if (settings.byMembers && newMembers.size() != destination.endpoints().size()) {
      throw new IllegalArgumentException("byMembers needs one endpoint for each new member");
    }
    if (machines.isPresent() && !settings.byMembers && (!settings.byLog || hosts.isEmpty())) {
      throw new IllegalArgumentException("machines need byMembers, or byLog and hosts");
    }
    if (settings.fence == FenceKind.HOOK
        && (settings.fenceCommand.isEmpty() || settings.unfenceCommand.isEmpty())) {
      throw new IllegalArgumentException("the fence HOOK needs a fence and an unfence command");
    }
    if (settings.lateSeed && (seed.isEmpty() || settings.fence == FenceKind.AUTH)) {
      throw new IllegalArgumentException(
          "a late seed needs a data directory to write, and a fence that does not change"
              + " users and roles");
    }
    return new MigrationOptions(
        source,
        destination,
        settings,
        directory,
        seed,
        proxies,
        peerTls,
        newMembers,
        hosts,
        retirement,
        machines,
        consent,
        commandDirectory);
  }
}
