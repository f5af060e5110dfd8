package io.lodestone.backup;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.api.ClusterId;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.LeaseId;
import io.lodestone.api.Operation;
import io.lodestone.api.Outcome;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.backup.files.FileKeeper;
import io.lodestone.backup.files.FileSelection;
import io.lodestone.backup.files.InstallationRecorder;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.follow.ClusterSnapshotSource;
import io.lodestone.client.follow.EtcdClusterSource;
import io.lodestone.client.follow.KineSource;
import io.lodestone.client.follow.PrefixSnapshotSource;
import io.lodestone.concurrent.HeapShares;
import io.lodestone.concurrent.Interrupts;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.repository.RepositoryHeldException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.format.ThisHost;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.keys.Keysets;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.repository.storage.EncryptionRule;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.WriterSilence;
import io.lodestone.restore.archive.BackupDestination;
import io.lodestone.restore.archive.RepositoryOrSnapshot;
import io.lodestone.restore.machine.Machine;
import io.lodestone.revisions.RevisionSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.NullMarked;

/**
 * Backs up a running cluster into a repository. Store all that the cluster has now, and return:
 *
 * <pre>{@code
 * BackupReport report = Backup.of("10.0.0.1:2379", "file:/backups/prod").untilCaughtUp().run();
 * }</pre>
 *
 * <p>Back up one prefix continuously and encrypted, over TLS and with a login:
 *
 * <pre>{@code
 * ClientOptions cluster =
 *     ClientOptions.of("https://10.0.0.1:2379", "https://10.0.0.2:2379")
 *         .withTls(TlsOptions.trusting(Path.of("ca.pem")))
 *         .withUser("backup", password);
 * try (RunningJob backup =
 *     Backup.of(cluster, "s3://backups/prod").prefix("/config/").keyset("keyset.json").start()) {
 *   serveRequests();
 * }
 * }</pre>
 *
 * <p>The first run stores a base (a full snapshot), then every change. A later run continues where
 * the repository ends, however the last one ended. Set the options on one thread, then call {@link
 * #run} or {@link #start} once. Any thread may call {@link #stop} and the {@code request} methods.
 */
@NullMarked
public final class Backup implements Operation<Plan, BackupReport> {
  private final Access access;
  private Optional<String> keyset = Optional.empty();
  private boolean plain;
  private boolean asksWriter;
  private Optional<ByteString> prefix = Optional.empty();
  private StopCondition stopCondition = StopCondition.FOLLOW;
  private FlushPolicy flush = FlushPolicy.DEFAULT;
  private WriterSettings writing = WriterSettings.DEFAULT;
  private FollowOptions follow = FollowOptions.in(Path.of(System.getProperty("java.io.tmpdir")));
  private Optional<WriterIdentity> identity = Optional.empty();
  private TakeoverTimeout takeover = TakeoverTimeout.WHEN_SILENT;
  private WriterSilence silence = new WriterSilence();
  private Optional<LeaseId> ignoredLease = Optional.empty();
  private AgentListener listener = AgentListener.SILENT;
  private Clock clock = Clock.systemUTC();
  private Optional<String> name = Optional.empty();
  private boolean sameCluster;
  private Optional<List<Endpoint>> configured = Optional.empty();
  private boolean retries = true;
  private boolean servesRequests;
  private boolean spoolsDuringOutages;
  private double baseBytesPerSecond = Double.POSITIVE_INFINITY;
  private boolean comparesSnapshots = true;
  private FileSelection files = FileSelection.NONE;
  private Optional<Backlog> sharedBacklog = Optional.empty();

  private volatile Optional<BackupAgent> agent = Optional.empty();
  private volatile boolean stopped;
  private volatile Optional<Thread> awaitingWriter = Optional.empty();

  /** How a backup reaches its cluster and its repository. */
  private sealed interface Access {}

  private record ByAddress(ClientOptions cluster, BackupDestination repository) implements Access {}

  private record AlreadyOpen(EtcdConnection cluster, Repository repository) implements Access {}

  private Backup(Access access) {
    this.access = access;
  }

  /**
   * Describes a backup of a cluster that needs no login and no TLS settings.
   *
   * @param endpoints client addresses of the members, separated by commas
   */
  public static Backup of(String endpoints, String repository) {
    return of(ClientOptions.of(endpoints.split(",", -1)), repository);
  }

  /**
   * Describes a backup that opens and closes its own connections.
   *
   * @param repository {@code file:/path}, {@code s3://bucket/prefix} or {@code
   *     minio://host:port/bucket/prefix}; the run creates the repository if there is none. In a
   *     bucket, that needs {@link #keyset} or {@link #withoutEncryption}
   */
  public static Backup of(ClientOptions cluster, String repository) {
    return of(cluster, RepositoryOrSnapshot.at(repository).toWrite(EncryptionRule.BUCKETS));
  }

  /** The same with a repository whose credentials and keys the caller has chosen. */
  public static Backup of(ClientOptions cluster, BackupDestination repository) {
    return new Backup(new ByAddress(cluster, repository));
  }

  /** Describes a backup over a connection and a repository that the caller opens and closes. */
  public static Backup of(EtcdConnection cluster, Repository repository) {
    return new Backup(new AlreadyOpen(cluster, repository));
  }

  /**
   * Encrypts the backup. No keyset is taken from the environment.
   *
   * @param address the path of a keyset in Tink's JSON, or {@code env:NAME} for a variable that
   *     holds one
   */
  @CanIgnoreReturnValue
  public Backup keyset(String address) {
    if (access instanceof AlreadyOpen) {
      throw new IllegalStateException("an open repository keeps the keyset it was opened with");
    }
    keyset = Optional.of(address);
    return this;
  }

  /** Accepts that a new repository is not encrypted. Without this, one in a bucket is refused. */
  @CanIgnoreReturnValue
  public Backup withoutEncryption() {
    plain = true;
    return this;
  }

  /** Backs up only the keys that begin with {@code prefix}, which is encoded as UTF-8. */
  @CanIgnoreReturnValue
  public Backup prefix(String prefix) {
    return prefix(ByteString.copyFromUtf8(prefix));
  }

  /** Backs up only the keys with this prefix. They can be restored as keys, not as a cluster. */
  @CanIgnoreReturnValue
  public Backup prefix(ByteString prefix) {
    if (prefix.isEmpty()) {
      throw new IllegalArgumentException("an empty prefix means all keys: leave it out");
    }
    this.prefix = Optional.of(prefix);
    return this;
  }

  /**
   * Also keeps files of this machine, such as certificates, with their history. Needs a keyset. The
   * run fails if they cannot be kept at its start; later failures are logged.
   */
  @CanIgnoreReturnValue
  public Backup keepFiles(FileSelection selection) {
    files = selection;
    return this;
  }

  /** Ends the run once a new base is durable. */
  @CanIgnoreReturnValue
  public Backup snapshot() {
    stopCondition = StopCondition.BASE;
    return this;
  }

  /** Like {@link #snapshot}, but if an agent writes to the repository, has that take the base. */
  @CanIgnoreReturnValue
  public Backup snapshotOrAskAgent() {
    asksWriter = true;
    return snapshot();
  }

  /** Ends the run once everything is durable that the cluster had at its start. */
  @CanIgnoreReturnValue
  public Backup untilCaughtUp() {
    stopCondition = StopCondition.CATCH_UP;
    return this;
  }

  /** Sets how long changes may wait. The default is {@link FlushPolicy#DEFAULT}: one second. */
  @CanIgnoreReturnValue
  public Backup flush(FlushPolicy policy) {
    flush = policy;
    return this;
  }

  /** Sets compression and parallel uploads. The default is {@link WriterSettings#DEFAULT}. */
  @CanIgnoreReturnValue
  public Backup writing(WriterSettings settings) {
    writing = settings;
    return this;
  }

  /** Sets where a snapshot and a backlog wait. The default is the temporary directory. */
  @CanIgnoreReturnValue
  public Backup spoolDirectory(Path directory) {
    return following(follow.withSpoolDirectory(directory));
  }

  /** Sets the spool directory, the spool's limits and the poll intervals together. */
  @CanIgnoreReturnValue
  public Backup following(FollowOptions options) {
    follow = options;
    return this;
  }

  /** Sets the name under which other writers see this one. The default is the host's name. */
  @CanIgnoreReturnValue
  public Backup agentId(String id) {
    return identity(WriterIdentity.here(id));
  }

  /** Like {@link #agentId}, but also sets the host and the process that other writers see. */
  @CanIgnoreReturnValue
  public Backup identity(WriterIdentity writer) {
    identity = Optional.of(writer);
    return this;
  }

  /** Records this name as that of the cluster to which the backup belongs. */
  @CanIgnoreReturnValue
  public Backup named(String cluster) {
    name = Optional.of(cluster);
    return this;
  }

  /** Records the cluster under these endpoints, if the connection has followed it to others. */
  @CanIgnoreReturnValue
  public Backup configuredAt(List<Endpoint> endpoints) {
    configured = Optional.of(List.copyOf(endpoints));
    return this;
  }

  /**
   * Confirms that the backup with this cluster's id is its own, although its history and its name
   * or endpoints have changed. Such a cluster is otherwise refused.
   */
  @CanIgnoreReturnValue
  public Backup sameCluster() {
    sameCluster = true;
    return this;
  }

  /** Takes the repository from a writer that seems alive. That one stops at its next write. */
  @CanIgnoreReturnValue
  public Backup takeOver() {
    takeover = TakeoverTimeout.FORCED;
    return this;
  }

  /**
   * Counts what earlier runs have seen of the present writer. A caller that waits for its turn
   * gives each run the same instance, and then takes over sooner.
   */
  @CanIgnoreReturnValue
  public Backup watchingWriter(WriterSilence observed) {
    silence = observed;
    return this;
  }

  /** Leaves a lease without keys out of the backup, such as one that elects the writer. */
  @CanIgnoreReturnValue
  public Backup ignoreLease(LeaseId lease) {
    ignoredLease = Optional.of(lease);
    return this;
  }

  /** Fails if the repository becomes unreachable or damaged. By default the run tries again. */
  @CanIgnoreReturnValue
  public Backup withoutRetries() {
    retries = false;
    return this;
  }

  /**
   * Once the backup writes, it waits out every failure of the store, also a refusal or a full disk,
   * and spools the changes meanwhile. This overrides {@link #withoutRetries}. By default it waits
   * only for a store that is unreachable.
   */
  @CanIgnoreReturnValue
  public Backup spoolDuringOutages() {
    spoolsDuringOutages = true;
    return this;
  }

  /** For a service that records changes between its runs. The caller closes {@code backlog}. */
  @CanIgnoreReturnValue
  public Backup sharingBacklog(Backlog backlog) {
    sharedBacklog = Optional.of(backlog);
    return this;
  }

  /** Limits the average upload rate of the bases that are made while the log continues. */
  @CanIgnoreReturnValue
  public Backup baseUploadRate(double bytesPerSecond) {
    if (!(bytesPerSecond > 0)) {
      throw new IllegalArgumentException("an upload rate of " + bytesPerSecond);
    }
    baseBytesPerSecond = bytesPerSecond;
    return this;
  }

  /**
   * Does not compare a new snapshot with the base and the log before it. That saves reading all
   * three from the repository, and leaves a cluster that is too large to hash without a proof.
   */
  @CanIgnoreReturnValue
  public Backup withoutSnapshotComparison() {
    comparesSnapshots = false;
    return this;
  }

  /**
   * Makes a continuous backup take the bases that other processes ask for through the repository,
   * which costs one read every five seconds.
   */
  @CanIgnoreReturnValue
  public Backup serveBaseRequests() {
    servesRequests = true;
    return this;
  }

  /** Reports progress to {@code listener}. */
  @CanIgnoreReturnValue
  public Backup listener(AgentListener listener) {
    this.listener = listener;
    return this;
  }

  /** Sets the clock that gives each revision its time. */
  @CanIgnoreReturnValue
  public Backup clock(Clock clock) {
    this.clock = clock;
    return this;
  }

  /**
   * Backs up on this thread until {@link #stop}, or until the end that {@link #snapshot} or {@link
   * #untilCaughtUp} has set. Every failure is a {@link io.lodestone.api.LodestoneException} with a
   * hint, except for those of local I/O.
   *
   * @throws io.lodestone.api.HarmNotAcceptedException if a new repository lacks a keyset
   * @throws io.lodestone.client.UnavailableException if the cluster cannot be reached at the start
   * @throws io.lodestone.repository.objects.UnreachableStoreException if the repository cannot be
   *     reached at the start
   * @throws io.lodestone.repository.RepositoryHeldException if another process backs this cluster
   *     up into the repository
   * @throws io.lodestone.repository.FencedException if another process has taken over meanwhile
   * @throws io.lodestone.repository.owner.ForeignBackupException if the repository has the backup
   *     of another cluster with the same id
   * @throws BackupDamagedException if the backup is damaged, and new bases have not healed it
   * @throws InterruptedException if the thread is interrupted. The run drops what it has not
   *     flushed; the repository stays valid, and the next run continues it
   */
  public BackupReport run() throws IOException, InterruptedException {
    return backUp(plain ? Consent.to(Harm.Kind.LOST_ENCRYPTION) : Consent.NONE);
  }

  @Override
  public Plan plan() throws IOException {
    return access instanceof AlreadyOpen open
        ? new Plan.Simple(new Target.Backup(open.repository().location()))
        : destination().plan();
  }

  @Override
  public Outcome<BackupReport> run(Plan plan, Consent consent)
      throws IOException, InterruptedException {
    return Operation.super.run(plan, plain ? consent.and(Harm.Kind.LOST_ENCRYPTION) : consent);
  }

  @Override
  public BackupReport act(Plan plan, Consent consent) throws IOException, InterruptedException {
    return backUp(consent);
  }

  /** A continuous backup is meant to be stopped. Any other falls short if it was. */
  @Override
  public List<Shortfall> prove(Plan plan, BackupReport report) throws IOException {
    if (stopCondition == StopCondition.FOLLOW) {
      return List.of();
    }
    if (stopped && (stopCondition == StopCondition.CATCH_UP || report.bases() == 0)) {
      return List.of(
          new Shortfall(
              "the backup was stopped before its end, at revision " + report.durable(),
              "run it again; it continues from there"));
    }
    if (access instanceof AlreadyOpen open) {
      return doubts(open.repository(), report);
    }
    try (Repository repository = destination().open()) {
      return doubts(repository, report);
    }
  }

  /** Only a base can begin a lineage, as for a cluster that is empty or has taken the address. */
  private static List<Shortfall> doubts(Repository repository, BackupReport report)
      throws IOException {
    List<Shortfall> doubts = new ArrayList<>(disputes(repository, report.lineage()));
    if (report.bases() > 0) {
      BackupVerdict.read(repository, report.lineage()).findings().stream()
          .filter(finding -> finding.kind() == BackupVerdict.Kind.DATA_LOST)
          .forEach(loss -> doubts.add(new Shortfall(loss.text(), loss.hint(), loss.remedies())));
    }
    return doubts;
  }

  private static List<Shortfall> disputes(Repository repository, Lineage lineage)
      throws IOException {
    return new MemberChecks(repository.log(lineage)).read().open().isEmpty()
        ? List.of()
        : List.of(
            new Shortfall(
                "the members differ, so the backup may have the data of a wrong one",
                "find out which member is right, replace the others, and take a new base",
                RepositoryRemedy.INSPECT));
  }

  private BackupReport backUp(Consent consent) throws IOException, InterruptedException {
    if (agent.isPresent()) {
      throw new IllegalStateException("this backup has run already");
    }
    HeapShares.Claim share = HeapShares.PROCESS.join();
    try (share) {
      return openAndRun(consent);
    } catch (IOException | RuntimeException e) {
      Interrupts.throwIfInterrupted(e);
      throw e;
    }
  }

  /** Calls {@link #run} on a new thread. Closing the job stops the backup, and waits for that. */
  public RunningJob start() {
    return RunningJob.start("backup", this::run, this::stop);
  }

  /** Makes {@link #run} flush all complete revisions and return. Does not wait for that. */
  public void stop() {
    stopped = true;
    agent.ifPresent(BackupAgent::stop);
    awaitingWriter.ifPresent(Thread::interrupt);
  }

  /**
   * Requests a new base from a continuous backup that has begun to write. The future completes when
   * the base is durable, and fails if the base does or the run ends first. The log continues
   * meanwhile, except for a prefix and for kine.
   */
  public CompletableFuture<Boolean> requestBase() {
    return begun().requestBase();
  }

  /**
   * Like {@link #requestBase}, but makes the base from the repository alone. The result is false if
   * there was nothing new to include.
   *
   * @param spoolDirectory holds rows that do not fit into memory
   */
  public CompletableFuture<Boolean> requestSynthesis(Path spoolDirectory) {
    return begun().requestSynthesis(spoolDirectory);
  }

  /** Makes a running backup renew its verdict soon; see {@link AgentListener#audited}. */
  public void requestAudit() {
    agent.ifPresent(BackupAgent::requestAudit);
  }

  /**
   * Makes a running backup check soon whether another writer has taken over; see {@link
   * AgentListener#confirmedAsWriter}.
   */
  public void requestWriterCheck() {
    agent.ifPresent(BackupAgent::doubt);
  }

  /** Makes a continuous backup compare the members soon, and leave any that has diverged. */
  public void requestMemberComparison() {
    agent.ifPresent(BackupAgent::requestMemberComparison);
  }

  private BackupAgent begun() {
    return agent.orElseThrow(() -> new IllegalStateException("this backup has not begun"));
  }

  private BackupDestination destination() throws IOException {
    BackupDestination given = ((ByAddress) access).repository();
    return keyset.isPresent()
        ? given.withKeyset(Keysets.open(keyset.get(), System::getenv))
        : given;
  }

  private BackupReport openAndRun(Consent consent) throws IOException, InterruptedException {
    if (access instanceof AlreadyOpen open) {
      return runOrAskWriter(open.cluster(), open.repository());
    }
    BackupDestination destination = destination();
    try (EtcdConnection cluster = EtcdConnection.open(((ByAddress) access).cluster())) {
      ClusterId unused = cluster.clusterId(); // A wrong address or login must create no repository.
      try (Repository repository = destination.openForBackup(consent)) {
        return runOrAskWriter(cluster, repository);
      }
    }
  }

  private BackupReport runOrAskWriter(EtcdConnection cluster, Repository repository)
      throws IOException, InterruptedException {
    try {
      return runKeepingFiles(cluster, repository);
    } catch (RepositoryHeldException e) {
      if (!asksWriter || stopped) {
        throw e;
      }
      awaitingWriter = Optional.of(Thread.currentThread());
      return RequestedBase.await(repository, Lineage.history(cluster.clusterId(), prefix), e);
    } finally {
      awaitingWriter = Optional.empty();
    }
  }

  private BackupReport runKeepingFiles(EtcdConnection cluster, Repository repository)
      throws IOException, InterruptedException {
    if (files.isEmpty()) {
      return run(cluster, repository);
    }
    FileKeeper keeper =
        new FileKeeper(Path.of("/"), files, cluster.options().endpoints(), ThisHost.name(), clock);
    InstallationRecorder recorder =
        new InstallationRecorder(Machine.local(), cluster.options(), clock);
    Runnable record = files.known() ? recorder::update : () -> {};
    record.run();
    keeper.keep(repository.fileSets());
    ScheduledExecutorService timer =
        FileKeeper.repeat(
            FileKeeper.INTERVAL,
            () -> {
              record.run();
              keeper.tryToKeep(repository.fileSets());
            });
    try {
      return run(cluster, repository);
    } finally {
      timer.shutdownNow();
    }
  }

  private BackupReport run(EtcdConnection cluster, Repository repository)
      throws IOException, InterruptedException {
    if (sharedBacklog.isPresent()) {
      return run(cluster, repository, sharedBacklog.get());
    }
    String owner = name.orElse(configured.orElse(cluster.endpoints()).toString());
    try (Backlog own =
        new Backlog(owner, prefix, repository.location(), repository.cipher(), follow, clock)) {
      return run(cluster, repository, own);
    }
  }

  private BackupReport run(EtcdConnection cluster, Repository repository, Backlog backlog)
      throws IOException, InterruptedException {
    BackupAgent wired =
        new BackupAgent(
            new AgentSetup(
                sources(cluster),
                new AgentSetup.Owner(name, configured.orElse(cluster.endpoints()), sameCluster),
                new AgentSetup.Target(
                    repository,
                    identity.orElseGet(() -> WriterIdentity.here(ThisHost.name())),
                    takeover,
                    silence,
                    flush,
                    writing,
                    baseBytesPerSecond),
                new AgentSetup.Duties(
                    Optional.of(follow.spoolDirectory())
                        .filter(any -> comparesSnapshots && prefix.isEmpty()),
                    servesRequests && stopCondition == StopCondition.FOLLOW,
                    spoolsDuringOutages,
                    Optional.of(backlog)),
                listener));
    agent = Optional.of(wired);
    if (stopped) {
      wired.stop();
    }
    return retries ? wired.run(stopCondition) : wired.runOnce(stopCondition);
  }

  private AgentSetup.Source sources(EtcdConnection cluster) {
    AgentSetup.SnapshotOpener overlapped =
        (members, reason, writer, progress) ->
            new OverlappedSnapshot(
                (decoder, options) ->
                    stopCondition == StopCondition.BASE
                        ? new ClusterSnapshotSource(members, decoder, options, clock)
                        : new EtcdClusterSource(members, decoder, options, clock),
                follow,
                reason,
                writer,
                progress);
    return new AgentSetup.Source(
        cluster,
        prefix,
        filteredSource(cluster),
        stopCondition == StopCondition.FOLLOW
            ? Optional.of(withFilteredLeases(snapshots(cluster)))
            : Optional.empty(),
        stopCondition != StopCondition.FOLLOW && prefix.isEmpty() && ignoredLease.isEmpty()
            ? Optional.of(overlapped)
            : Optional.empty(),
        Optional.of(this::filteredSource),
        ignoredLease);
  }

  private RevisionSource filteredSource(EtcdConnection cluster) {
    return withFilteredLeases(new DeferredSource(() -> source(cluster)));
  }

  private RevisionSource withFilteredLeases(RevisionSource all) {
    return new LeaseFilteringSource(all, ignoredLease);
  }

  private RevisionSource source(EtcdConnection cluster) {
    return switch (stopCondition) {
      case BASE ->
          prefix.isEmpty() && cluster.isKine()
              ? KineSource.snapshots(cluster, follow, clock)
              : snapshots(cluster);
      case CATCH_UP -> {
        RevisionSource watch = ChangeSources.of(cluster, prefix, follow, clock, Optional.empty());
        yield prefix.isEmpty() && !cluster.isKine()
            ? new SnapshotCatchUp(watch, cluster, follow, clock)
            : watch;
      }
      case FOLLOW ->
          ChangeSources.of(
              cluster, prefix, follow, clock, Optional.of(() -> begun().authChanged()));
    };
  }

  private RevisionSource snapshots(EtcdConnection cluster) {
    return prefix.isPresent()
        ? new PrefixSnapshotSource(cluster, prefix.get(), follow, clock)
        : new ClusterSnapshotSource(cluster, SnapshotFileSource::new, follow, clock);
  }
}
