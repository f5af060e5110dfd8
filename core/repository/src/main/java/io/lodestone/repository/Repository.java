package io.lodestone.repository;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.repository.VerifyReport.Progress;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.detour.LineageReader;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.notes.DamageListener;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.notes.SecondRepositories;
import io.lodestone.repository.objects.BucketProtection;
import io.lodestone.repository.objects.BucketReport;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ReadAheadStore;
import io.lodestone.repository.objects.ReadCachingStore;
import io.lodestone.repository.objects.ballot.BallotStore;
import io.lodestone.repository.recovery.RecoveryRecords;
import io.lodestone.repository.retention.CompactionNotice;
import io.lodestone.repository.storage.RepositoryRoot;
import io.lodestone.repository.storage.RepositoryStorage;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A backup repository in an object store. It holds the backups of any number of clusters, with one
 * log for each {@link Lineage}. Thread-safe; closing the repository closes the store.
 *
 * <p>This class states the contracts, and delegates the work: reading to {@code LineageQueries},
 * writing to {@code WriterOpener}, the results of checks to {@code CheckRecorder} and {@code
 * DrillRecorder}, and maintenance to {@code LogMaintenance} and {@code LineageCopier}.
 */
public final class Repository implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Repository.class);

  private final ObjectStore store;
  private final ContentCipher cipher;

  private final RepositoryRoot root;
  private final SecondRepositories copies;
  private final Consumer<String> warnings;
  private final DamageListener damage;
  private final Optional<ConfiguredCluster> cluster;

  private final RepositoryStorage storage;
  private final LineageQueries queries;
  private final WriterOpener writers;
  private final CheckRecorder checks;
  private final DrillRecorder drills;
  private final LogMaintenance maintenance;
  private final LineageCopier copier;

  private Repository(
      ObjectStore store,
      ContentCipher cipher,
      SecondRepositories copies,
      Consumer<String> warnings,
      Optional<ConfiguredCluster> cluster) {
    this.cluster = cluster;
    this.store = store;
    this.cipher = cipher;
    this.root = new RepositoryRoot(store);
    this.copies = copies;
    this.warnings = warnings;
    this.damage = new DamageListener(warnings);
    this.storage = new RepositoryStorage(store, cipher, root);
    this.queries = new LineageQueries(storage);
    this.writers = new WriterOpener(storage);
    this.checks = new CheckRecorder(storage, warnings);
    this.drills = new DrillRecorder(storage, warnings);
    this.maintenance = new LogMaintenance(storage, writers, damage);
    this.copier = new LineageCopier(storage, damage);
  }

  private Repository(ObjectStore store, ContentCipher cipher) {
    this(
        store,
        cipher,
        new SecondRepositories(store),
        warning -> LOG.atWarn().log(warning),
        Optional.empty());
  }

  /**
   * Opens a repository without encryption keys. Fails with a LodestoneException if there is none.
   */
  public static Repository open(ObjectStore store) throws IOException {
    return open(store, ContentCipher.NONE);
  }

  /** Opens a repository. Fails with a LodestoneException and a hint if there is none. */
  public static Repository open(ObjectStore store, ContentCipher cipher) throws IOException {
    Repository repository = new Repository(new ReadAheadStore(store), cipher);
    repository
        .root
        .check()
        .ifPresent(
            found ->
                LOG.atWarn()
                    .addKeyValue("reason", found.message())
                    .log("reading the backups without repository.json; an agent will rewrite it"));
    return repository.inRecordedMode();
  }

  /** Opens a repository, or creates an empty one, without encryption keys. */
  public static Repository openOrCreate(ObjectStore store) throws IOException {
    return openOrCreate(store, ContentCipher.NONE);
  }

  /** Opens a repository, or creates an empty one, which is durable when this returns. */
  public static Repository openOrCreate(ObjectStore store, ContentCipher cipher)
      throws IOException {
    Repository repository = new Repository(new ReadAheadStore(store), cipher);
    repository.repairRoot();
    return repository.inRecordedMode();
  }

  /** Whether the store holds a repository, however damaged. */
  public static boolean exists(ObjectStore store) throws IOException {
    return store.size(RepositoryRoot.NAME).isPresent()
        || !RepositoryStorage.lineagesIn(store).isEmpty();
  }

  /** Once one writer has chosen ballots, all use them, whatever their address says. */
  private Repository inRecordedMode() {
    return root.asksForBallots() && !store.usesBallots()
        ? new Repository(new BallotStore(store), cipher)
        : this;
  }

  /** Writes {@code repository.json} again if it is missing or damaged. Costs one request if not. */
  public void repairRoot() throws IOException {
    root.createOrRepair(
        cipher.newest().isPresent()
            ? RepositoryRoot.ENCRYPTED_VERSION
            : RepositoryRoot.SPAN_VERSION);
  }

  /**
   * A view that passes its warnings to {@code warnings}, instead of the log: about damage that a
   * reader avoids, and about the choice of a lineage. Closing one of the two closes both.
   */
  public Repository warningTo(Consumer<String> warnings) {
    return new Repository(store, cipher, copies, warnings, cluster);
  }

  /**
   * A view whose {@link #resolver} chooses only among the lineages of this cluster, if one is
   * given. Closing one of the two closes both.
   */
  public Repository forCluster(Optional<ConfiguredCluster> configured) {
    return new Repository(store, cipher, copies, warnings, configured);
  }

  /**
   * Lets readers take damaged objects from this second repository, instead of those that {@link
   * #recordCopy} has named. It is closed with this repository.
   */
  public void addSecondRepository(ObjectStore second) {
    copies.add(second);
  }

  /**
   * A view for one short query, which repeats no request for a header or a small object. Nothing
   * that it has read may be changed through it. It shares this repository's store, and need not be
   * closed.
   */
  public Repository withReadCache() {
    return new Repository(storage.cachingStore(), cipher, copies, warnings, cluster);
  }

  /**
   * The same repository for one report or one reading of its present state, which asks a bucket
   * nothing twice. It does not see later changes. Close only the original.
   */
  public Repository forReport() {
    return new Repository(ReadCachingStore.forReport(store), cipher, copies, warnings, cluster);
  }

  /**
   * Raises the format version to the one whose writers send the fewest requests. Running agents use
   * it from their next start. Builds that know only versions up to 9 can no longer open the
   * repository, and must have been stopped.
   *
   * @return false if the repository has that version already, or uses ballots
   */
  @CanIgnoreReturnValue
  public boolean upgradeFormat() throws IOException {
    return root.announceNotices();
  }

  /** Whether the newest point of a lineage was stored encrypted. */
  public boolean isEncrypted(Lineage lineage) throws IOException {
    return root.isEncrypted(log(lineage));
  }

  /** Whether the repository has the version of {@link #upgradeFormat}. */
  public boolean isUpgraded() throws IOException {
    return root.requiresNotices();
  }

  /** Whether the bucket keeps versions and locks them; empty if the store is no S3 bucket. */
  public Optional<BucketProtection> protection() throws IOException {
    return store.protection();
  }

  /** Tries every kind of request that backups rely on; empty if the store is no bucket. */
  public Optional<BucketReport> checkBucket() throws IOException {
    return store.checkBucket();
  }

  /** The repository's address, without credentials. */
  public String location() {
    return store.location();
  }

  /** What encrypts the contents, for copies of them that are kept elsewhere. */
  public ContentCipher cipher() {
    return cipher;
  }

  // Lineages, and whose they are

  /** All lineages, by cluster and timeline. Costs one request for each. */
  public List<Lineage> lineages() throws IOException {
    return storage.lineages();
  }

  /** Decides which lineage and point a person means. */
  public LineageResolver resolver(Clock clock) {
    return new LineageResolver(
        this, storage.origins(), warnings, clock, Optional.empty(), OptionalLong.empty(), cluster);
  }

  /** Tells whether the backup still has what a machine has seen stored. */
  public RollbackCheck rollbackCheck(Clock clock) {
    return new RollbackCheck(
        lineage -> copies.mirror(log(lineage), damage, warnings),
        warningTo(repeated -> {}).resolver(clock));
  }

  /** Records and reads which cluster has taken the place of which. */
  public Successions successions() {
    return new Successions(this, storage.origins());
  }

  /** The newest timeline of a cluster. */
  public Optional<Lineage> newest(long clusterId) throws IOException {
    return storage.newest(clusterId);
  }

  /**
   * The newest timeline of a running cluster. Fails if that belongs to another cluster with the
   * same id.
   *
   * @param reads sends a range request to the cluster
   */
  public Optional<Lineage> newestOwnedBy(
      long clusterId, ConfiguredCluster running, Function<RangeRequest, RangeResponse> reads)
      throws IOException {
    Optional<Lineage> newest = newest(clusterId);
    if (newest.isPresent()) {
      ownership(running, reads).requireOwn(newest.get());
    }
    return newest;
  }

  /** Whose backup a lineage is. */
  public LineageOwner owner(Lineage lineage) throws IOException {
    return new OwnerRecords(storage.origins()).read(lineage);
  }

  /**
   * Checks and records which lineages belong to a running cluster.
   *
   * @param reads sends a range request to that cluster
   */
  public Ownership ownership(
      ConfiguredCluster running, Function<RangeRequest, RangeResponse> reads) {
    return new Ownership(storage.origins(), running, reads);
  }

  /** Whether the next timeline of a lineage's cluster was begun. Costs one request. */
  public boolean hasNextTimeline(Lineage lineage) throws IOException {
    return queries.hasNextTimeline(lineage);
  }

  /**
   * The lineage that has taken the place of this one, if any. Costs two requests for each lineage.
   */
  public Optional<Successor> successor(Lineage lineage) throws IOException {
    return Successor.find(storage.origins(), lineage, lineages());
  }

  /**
   * Records how a lineage relates to the others, unless that is recorded or it has no base yet.
   * Reads its oldest base if there are others. Returns whether the record exists now.
   *
   * @param source names the agent's host and the cluster's endpoints
   */
  public boolean recordOrigin(Lineage lineage, String source) throws IOException {
    return checks.recordOrigin(lineage, source);
  }

  /**
   * Records that a cluster is made from this revision. Its backup then counts as the successor of
   * the lineage, and not as a loss of the later revisions. A failure to write is a warning.
   */
  public void recordRestore(Lineage lineage, long revision, Clock clock) {
    checks.recordRestore(lineage, revision, clock);
  }

  /**
   * Records that a person knows of the loss of data or the damage with which a lineage began. The
   * verdict no longer shows it, and restores take the lineage without asking. The same goes for
   * differences from snapshots, and for revisions that were read from a diverged member.
   */
  public void accept(Lineage lineage) throws IOException {
    checks.accept(lineage);
    new LateRevisionFinder(this, lineage).find().accept().record(log(lineage));
  }

  /** Records that a person accepts the loss of the older points that need a verdict's damage. */
  public void acceptDamage(BackupVerdict verdict) throws IOException {
    new CheckResults(log(verdict.lineage())).acceptDamage(verdict.damage());
  }

  // Reading

  /** Describes what can be restored, what is missing, and who writes. */
  public RepositoryDescription describe() throws IOException {
    return queries.describe();
  }

  /** The same for one lineage. */
  public RepositoryDescription.LineageDescription describe(Lineage lineage) throws IOException {
    return queries.describe(lineage);
  }

  /** The end of a lineage; empty if it has no entry. */
  public Optional<ResumePosition> lastPosition(Lineage lineage) throws IOException {
    return queries.lastPosition(lineage);
  }

  /** The last change of a key in a revision; empty if a base has compacted it away. */
  public Optional<RevisionRecord> lastChange(Lineage lineage, long revision) throws IOException {
    return queries.lastChange(lineage, revision);
  }

  /** The end of a lineage, from a few headers alone; empty if it has no base yet. */
  public Optional<LogTail> tail(Lineage lineage) throws IOException {
    return queries.tail(lineage);
  }

  /** When the newest base of a lineage was captured; empty if it has none. */
  public Optional<Instant> newestBase(Lineage lineage) throws IOException {
    return queries.newestBase(lineage);
  }

  /**
   * What can be restored of a lineage without the objects that are recorded as damaged, ascending.
   * Costs two requests for each base.
   */
  public List<RepositoryDescription.Range> restorable(Lineage lineage) throws IOException {
    return queries.restorable(lineage);
  }

  /** The same without the objects that a verdict knows as damaged. */
  public List<RepositoryDescription.Range> restorable(BackupVerdict verdict) throws IOException {
    return queries.restorable(verdict);
  }

  public RepositorySource source(Lineage lineage) {
    return new RepositorySource(reader(lineage), lineage);
  }

  /** Makes a reader that follows a lineage while it grows. */
  public LogFeed feed(Lineage lineage) {
    return new LogFeed(reader(lineage));
  }

  /**
   * Reads a lineage's keys without restoring it.
   *
   * @param spoolDirectory for rows that do not fit into memory
   */
  public BackupContents contents(Lineage lineage, Path spoolDirectory) {
    return new BackupContents(reader(lineage), spoolDirectory);
  }

  /** The certificates and settings that agents keep of their machines. */
  public FileSets fileSets() {
    return storage.fileSets();
  }

  /** The plans by which the machines of a cluster agree on one recovery. */
  public RecoveryRecords recoveries() {
    return new RecoveryRecords(store, cipher);
  }

  /** Lists the builds of the agents that have written a lineage, oldest first. */
  public List<AgentBuild> agentBuilds(Lineage lineage) throws IOException {
    return queries.agentBuilds(lineage);
  }

  // Writing

  /**
   * Opens a writer for the keys of a cluster that begin with {@code prefix}, which have a lineage
   * of their own.
   */
  public RepositoryWriter openWriter(
      long clusterId,
      ByteString prefix,
      WriterIdentity holder,
      TakeoverTimeout timeout,
      WriterSettings settings)
      throws IOException {
    return writers.openWriter(clusterId, prefix, holder, timeout, settings);
  }

  /**
   * Takes the newest timeline of a cluster over, or begins its first. Fails with {@link
   * RepositoryHeldException} while another agent holds it. Fails, and changes nothing, if the
   * existing backup has other encryption keys. Fails too if the store cannot keep writers apart.
   */
  public RepositoryWriter openWriter(
      long clusterId, WriterIdentity holder, TakeoverTimeout timeout, WriterSettings settings)
      throws IOException {
    return writers.openWriter(clusterId, holder, timeout, settings);
  }

  /**
   * Begins the next timeline in place of a damaged lineage, which stays as it is. Fails with {@link
   * RepositoryHeldException} while another agent holds one of the two.
   *
   * @param verdict on the newest timeline of a cluster
   * @param prefix the prefix of all keys that are backed up; empty for a complete cluster
   */
  public RepositoryWriter openWriterAfter(
      BackupVerdict verdict,
      Optional<ByteString> prefix,
      WriterIdentity holder,
      TakeoverTimeout timeout,
      WriterSettings settings)
      throws IOException {
    return writers.openWriterAfter(verdict, prefix, holder, timeout, settings);
  }

  /**
   * Makes the next writer of a cluster that has no lineage here begin after {@code used}. A
   * repository that was emptied must not use the name of a lineage again that its copy still has.
   */
  public void beginAfter(Lineage used) throws IOException {
    writers.beginAfter(used);
  }

  /** The requests to the agent that writes a history, as in {@link Lineage#clusterId}. */
  public BaseRequests baseRequests(long history) {
    return new BaseRequests(store, history);
  }

  // Checks

  /**
   * The verdict on a lineage, from the newest headers and the recorded results of checks. If it
   * {@linkplain BackupVerdict#isStale is stale}, {@link #audit} gives a fresh one.
   */
  public BackupVerdict verdict(Lineage lineage) throws IOException {
    return queries.verdict(lineage, resolver(Clock.systemUTC()));
  }

  /** Makes an audit, which looks whether the objects of a lineage exist. */
  public BackupAudit audit(Lineage lineage, Clock clock) {
    return new BackupAudit(
        new LateRevisionFinder(this, lineage), log(lineage), lineage, resolver(clock), clock);
  }

  /** Reads and checks everything of one lineage, and records the result for its verdict. */
  public VerifyReport verify(Lineage lineage, Progress progress)
      throws IOException, InterruptedException {
    return checks.verify(List.of(lineage), progress);
  }

  /** Reads and checks everything, and records the result for the verdict of each lineage. */
  public VerifyReport verify(Progress progress) throws IOException, InterruptedException {
    return checks.verify(lineages(), progress);
  }

  /** What the comparisons of the cluster's members have found. */
  public MemberChecks memberChecks(Lineage lineage) {
    return new MemberChecks(log(lineage));
  }

  /**
   * Compares a copy of a cluster with what a restore of its revision would read. Describes a
   * difference; empty if there is none. Fails if an object is damaged.
   *
   * @param rows end at {@code revision}, and are compacted at {@code compactRevision}
   * @param spoolDirectory for what does not fit into memory
   */
  public Optional<String> findDifference(
      Lineage lineage, long revision, long compactRevision, CopyRows rows, Path spoolDirectory)
      throws IOException {
    return queries.findDifference(lineage, revision, compactRevision, rows, spoolDirectory);
  }

  /**
   * Compares the newest snapshot of a lineage with the base and the log before it, and records the
   * result for the verdict. Reads each of them once, and asks no cluster. Empty if that was done
   * before, or if the snapshot is compacted past the end of that log.
   *
   * @param spoolDirectory takes about 100 bytes for each key
   */
  public Optional<SnapshotComparison> compareWithSnapshot(
      Lineage lineage, Path spoolDirectory, Clock clock) throws IOException {
    return checks.compareWithSnapshot(lineage, spoolDirectory, clock);
  }

  /** Records damage that was met, so that the verdict shows it. A failure to write is a warning. */
  public void recordDamage(Lineage lineage, Damage found) {
    checks.recordDamage(lineage, found);
  }

  /** Like {@link #recordDamage}, unless no entry needs the object, such as a part of a draft. */
  public void recordDamageIfNeeded(Lineage lineage, Damage found) {
    checks.recordDamageIfNeeded(lineage, found);
  }

  /** When the scheduled tasks last succeeded; empty if no agent has recorded that. */
  public Optional<TaskRecord> taskRecord(Lineage lineage) throws IOException {
    return checks.taskRecord(lineage);
  }

  public void recordTasks(Lineage lineage, TaskRecord tasks) throws IOException {
    checks.recordTasks(lineage, tasks);
  }

  /**
   * Stores the findings of one run of inspections, 1 MiB at most, and deletes the oldest records
   * beyond 100. The record is durable when this returns. It is encrypted if there is a keyset.
   */
  public void addInspection(Lineage lineage, ByteString findings) throws IOException {
    checks.addInspection(lineage, findings);
  }

  /** The object names of a lineage's inspection records, the one that was added last first. */
  public List<String> inspections(Lineage lineage) throws IOException {
    return checks.inspections(lineage);
  }

  /** The findings in one of {@link #inspections}; empty if the record was deleted meanwhile. */
  public Optional<ByteString> readInspection(Lineage lineage, String name) throws IOException {
    return checks.readInspection(lineage, name);
  }

  // Drills

  /** Keeps the newest proof that a lineage can be restored; a later call overwrites it. */
  public void prove(Lineage lineage, DrillProof proof) throws IOException {
    drills.prove(lineage, proof);
  }

  /**
   * Keeps a proof, and refutes a failed drill of the same or an older revision. Does neither while
   * one of the {@link #sourceMismatches} is open.
   *
   * @param stateAt when the proved revision was the cluster's newest
   */
  public void prove(Lineage lineage, DrillProof proof, Instant stateAt) throws IOException {
    drills.prove(lineage, proof, stateAt);
  }

  /** The newest proof; empty if there is none. */
  public Optional<DrillProof> lastProof(Lineage lineage) throws IOException {
    return drills.lastProof(lineage);
  }

  /** Records a failed drill, which the verdict shows until a later one passes. */
  public void recordFailedDrill(Lineage lineage, long revision, String reason, Clock clock) {
    drills.recordFailedDrill(lineage, revision, reason, clock);
  }

  /** Returns the record of drills that differed from the source. */
  public SourceMismatches sourceMismatches(Lineage lineage) {
    return drills.sourceMismatches(lineage);
  }

  /** Returns the last rehearsal of a lineage, whether it passed or not. */
  public Optional<RehearsalRecord> lastRehearsal(Lineage lineage) throws IOException {
    return drills.lastRehearsal(lineage);
  }

  /** Records a rehearsal. The verdict shows a failed one until a later one passes. */
  public void recordRehearsal(Lineage lineage, RehearsalRecord rehearsal) {
    drills.recordRehearsal(lineage, rehearsal);
  }

  /** Keeps the source's hash of a captured revision. The hash is durable when this returns. */
  public void keepSourceHash(Lineage lineage, SourceHash hash) throws IOException {
    drills.keepSourceHash(lineage, hash);
  }

  /** The source's hash of that revision, if the backup can be compared with it. */
  public Optional<SourceHash> sourceHash(Lineage lineage, long revision) throws IOException {
    return queries.sourceHash(lineage, revision);
  }

  /**
   * The newest of the source's hashes with which the state that a restore reads can be compared.
   */
  public Optional<SourceHash> newestSourceHash(RestorePlan plan) throws IOException {
    return queries.newestSourceHash(plan);
  }

  /** The newest of the source's hashes with which the backup can be compared. */
  public Optional<SourceHash> newestSourceHash(Lineage lineage) throws IOException {
    return queries.newestSourceHash(lineage);
  }

  /**
   * How many seconds restoring the newest point of a lineage may take, by the speed of the last
   * drill; empty if there was none. Lists the objects that a restore will read.
   */
  public OptionalDouble restoreSeconds(Lineage lineage) throws IOException {
    Optional<DrillProof> proof = lastProof(lineage);
    return proof.isEmpty()
        ? OptionalDouble.empty()
        : proof.get().secondsFor(source(lineage).plan().bytes());
  }

  // Retention, compaction and copies

  /** Keeps a revision, whatever the retention; fails if it cannot be restored. */
  public Mark mark(Lineage lineage, long revision, Clock clock) throws IOException {
    return maintenance.mark(lineage, revision, clock);
  }

  /** Like {@link #mark}, for a time. A mark that exists stays as it is. */
  public void markUntil(Lineage lineage, long revision, Instant until, Clock clock)
      throws IOException {
    maintenance.markUntil(lineage, revision, until, clock);
  }

  /** Leaves a marked revision to retention; fails if it is not marked. */
  public void unmark(Lineage lineage, long revision) throws IOException {
    maintenance.unmark(lineage, revision);
  }

  /** The marked revisions of a lineage, ascending. */
  public List<Mark> marks(Lineage lineage) throws IOException {
    return maintenance.marks(lineage);
  }

  /**
   * Plans which entries of a lineage retention would delete, counted from {@code now}. Changes
   * nothing.
   */
  public ExpiryPlan planExpiry(Lineage lineage, RetentionPolicy policy, Instant now)
      throws IOException {
    return maintenance.planExpiry(lineage, policy, now);
  }

  /**
   * Carries a plan out, also while an agent writes. Fails, and deletes nothing, if something was
   * marked or compacted since the plan was made. Reads the kept base and log that follow each run
   * of stale entries first, and keeps that run if they are damaged. Whenever it stops, everything
   * that the plan keeps can be restored; planning and expiring again finishes the work.
   */
  public ExpiryReport expire(ExpiryPlan plan) throws IOException {
    return maintenance.expire(plan);
  }

  /**
   * Deletes what retention does not keep, counted from now, and the cluster's marks that have run
   * out. Plans again if something was marked, compacted or expired between plan and deletion, for
   * example by an agent.
   */
  public ExpiryReport expire(Lineage lineage, RetentionPolicy policy, Clock clock)
      throws IOException {
    return expire(planExpiry(lineage, policy, clock.instant()), policy, clock);
  }

  /** The same, beginning with a plan that was made for this policy. */
  public ExpiryReport expire(ExpiryPlan first, RetentionPolicy policy, Clock clock)
      throws IOException {
    return maintenance.expire(first, policy, clock);
  }

  /** Lists the lineages before {@code current}, and plans their expiry. */
  public PredecessorRetention predecessors(Lineage current) {
    return new PredecessorRetention(this, storage.origins(), current);
  }

  /** Fails with a hint if {@link #drop} would refuse. */
  public void requireDroppable(Lineage lineage, Clock clock) throws IOException {
    maintenance.requireDroppable(lineage, clock);
  }

  /**
   * Deletes a lineage for good, and returns the number of its objects. Fails while an agent writes
   * it, and if it has marked revisions.
   */
  public long drop(Lineage lineage, Clock clock) throws IOException {
    return maintenance.drop(lineage, clock);
  }

  /**
   * Merges entries of a lineage level by level, also while an agent writes and others read. The
   * merged content is read back and compared before anything is deleted; whenever this is
   * interrupted, the log is complete, and a later run finishes the work. Several runs at once are
   * safe. Leftovers of a run that died are deleted once {@link CompactionNotice#LONGEST} has passed
   * since its start.
   */
  public CompactionReport compact(Lineage lineage, CompactionLevels levels, WriterSettings settings)
      throws IOException, InterruptedException {
    return maintenance.compact(lineage, levels, settings);
  }

  /**
   * Takes over the newest timeline of a lineage's cluster, and appends a base that is computed from
   * its newest base and the log after it; see {@link RepositoryWriter#synthesizeBase}. Fails with
   * {@link RepositoryHeldException} while an agent writes.
   */
  public boolean synthesizeBase(
      Lineage lineage, WriterIdentity holder, WriterSettings settings, Path spoolDirectory)
      throws IOException, InterruptedException {
    return maintenance.synthesizeBase(lineage, holder, settings, spoolDirectory);
  }

  /**
   * Makes a bucket with object lock protect the kept files and notes for as long as the lineage's
   * newest base. Call it after each base. A failure also shows in the verdict, until a later call
   * succeeds.
   */
  public void renewLocks(Lineage lineage) throws IOException {
    maintenance.renewLocks(lineage);
  }

  /**
   * Updates the copy of a lineage in another repository to the present end of the lineage, also
   * while an agent writes to this repository. Whenever it is interrupted, the copy can be restored
   * up to its last entry, and the next run continues there. Fails with {@link
   * RepositoryHeldException} while an agent writes to the copy, and if that log is not a copy of
   * this one.
   */
  public RepositoryCopyReport copyTo(
      Repository copy, Lineage lineage, RepositoryCopySettings settings)
      throws IOException, InterruptedException {
    return copier.copyTo(copy.storage, lineage, settings);
  }

  /** Records where a copy of a lineage is, for readers that meet damage. */
  public void recordCopy(Lineage lineage, String address) {
    checks.recordCopy(lineage, address);
  }

  private LineageReader reader(Lineage lineage) {
    return new LineageReader(
        () -> copies.mirror(log(lineage), damage, warnings), Optional.of(damage));
  }

  EntryLog log(Lineage lineage) {
    return storage.log(lineage);
  }

  @Override
  public void close() {
    store.close(); // first, since it ends the read-ahead, which may also read the copies
    copies.close();
  }
}
