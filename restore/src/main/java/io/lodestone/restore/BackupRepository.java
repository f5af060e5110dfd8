package io.lodestone.restore;

import com.google.common.base.Preconditions;
import io.lodestone.api.ClusterId;
import io.lodestone.api.Harm;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.deletions.StateBeforeDeletion;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.keys.Keysets;
import io.lodestone.repository.lineage.LaterLineages;
import io.lodestone.repository.lineage.Succession;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.lineage.UsedRevisions;
import io.lodestone.repository.notes.ClusterStart;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.DrillProof;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.ReadCountingStore;
import io.lodestone.repository.owner.ForeignBackupException;
import io.lodestone.repository.owner.Ownership;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.point.RestorePlan;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.DownloadCache;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.restore.archive.NotARepositoryException;
import io.lodestone.restore.archive.RepositoryOrSnapshot;
import io.lodestone.restore.archive.SnapshotArchive;
import io.lodestone.restore.keys.KeyRestoreRules;
import io.lodestone.restore.keys.KeySelection;
import io.lodestone.restore.leases.LaterLog;
import io.lodestone.restore.users.Passwords;
import io.lodestone.restore.users.UserChanges;
import io.lodestone.restore.users.UserHistory;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.leases.LeaseEndingStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * A repository, as the source of a restore. {@link LineageResolver} chooses the lineage. If an
 * object is damaged, the restore reads it from a second repository or takes another way.
 *
 * <p>If the address names a snapshot instead, that is restored as by {@link
 * RestoreSource#snapshot}; only {@link #locate} and {@link #locateForNewCluster} refuse it.
 * Immutable.
 */
@NullMarked
public final class BackupRepository extends RestoreSource {
  private static final int DEFAULT_OBJECTS_AHEAD = 4;

  private final String address;
  private Optional<ObjectStoreCredentials> credentials = Optional.empty();
  private ContentCipher cipher = ContentCipher.NONE;
  private Optional<String> lineage = Optional.empty();
  private Optional<ConfiguredCluster> cluster = Optional.empty();
  private Optional<String> second = Optional.empty();
  private Optional<Complete> earlierEnd = Optional.empty();
  private Optional<Boolean> endsAllLeases = Optional.empty();
  private int objectsAhead = DEFAULT_OBJECTS_AHEAD;
  private boolean recording = true;
  private UnaryOperator<SnapshotArchive> archives = UnaryOperator.identity();
  private boolean checksSnapshotHash = true;
  private boolean keepsPasswords;
  private boolean passwordsPlanned;
  private Optional<String> passwordsDigest = Optional.empty();

  BackupRepository(String address) {
    this.address = address;
  }

  /** Uses these credentials instead of those in the environment. */
  public BackupRepository withCredentials(ObjectStoreCredentials chosen) {
    return with(copy -> copy.credentials = Optional.of(chosen));
  }

  /** Decrypts the contents with these keys, which {@link Keysets#open} reads. */
  public BackupRepository withKeyset(ContentCipher keyset) {
    return with(copy -> copy.cipher = keyset);
  }

  /** Takes this lineage, instead of the one that has the point or is the cluster's newest. */
  public BackupRepository withLineage(String name) {
    return with(copy -> copy.lineage = Optional.of(name));
  }

  /**
   * Takes the backup to end with this mark, so that members which are restored later get the same
   * state. A restore of its revision leaves out what was {@linkplain RepositorySource#endingWith
   * recorded after it}. One of an earlier revision compares the holders of leased keys up to it.
   */
  public BackupRepository endingWith(Complete end) {
    return with(copy -> copy.earlierEnd = Optional.of(end));
  }

  /** Like {@link #endingWith}, and includes all that was recorded at this revision. */
  public BackupRepository endingAt(long revision) {
    return endingWith(new Complete(revision, Instant.MAX));
  }

  /**
   * Says whether a full restore ends all leases except those of Kubernetes, as a plan has decided
   * for all members. Otherwise it does if the point's lineage {@linkplain #isReplaced is replaced}.
   */
  public BackupRepository endingAllLeases(boolean planned) {
    return with(copy -> copy.endsAllLeases = Optional.of(planned));
  }

  /**
   * A full restore keeps the present passwords that a plan has chosen for all members, or fails.
   *
   * @param digest their {@link Passwords#digest}; empty to keep none
   */
  public BackupRepository withPlannedPasswords(Optional<String> digest) {
    return with(
        copy -> {
          copy.passwordsPlanned = true;
          copy.passwordsDigest = digest;
        });
  }

  @Override
  RestoreSource forFullRestore() {
    return with(copy -> copy.keepsPasswords = true);
  }

  /** Chooses only among the lineages of this cluster, if one is given. */
  public BackupRepository forCluster(Optional<ConfiguredCluster> configured) {
    return with(copy -> copy.cluster = configured);
  }

  /** Reads damaged objects from this copy, instead of the copies that the repository names. */
  public BackupRepository withSecondRepository(String secondAddress) {
    return with(copy -> copy.second = Optional.of(secondAddress));
  }

  /** Reads and checks so many objects at a time, each of about 8 MiB. The default is 4. */
  public BackupRepository readingAhead(int objects) {
    Preconditions.checkArgument(objects >= 0, "cannot read %s objects ahead", objects);
    return with(copy -> copy.objectsAhead = objects);
  }

  /**
   * Does not record the restore. A full restore of an earlier point otherwise leaves a note in the
   * repository, by which the new cluster's backup is recognized as the successor of that point.
   */
  public BackupRepository withoutRecording() {
    return with(copy -> copy.recording = false);
  }

  /** Applies settings, such as an age identity, if the address names a snapshot. */
  public BackupRepository withArchives(UnaryOperator<SnapshotArchive> configure) {
    return with(copy -> copy.archives = configure);
  }

  /** If the address names a snapshot, restores it even if its hash is missing or wrong. */
  public BackupRepository withoutSnapshotHashCheck() {
    return with(copy -> copy.checksSnapshotHash = false);
  }

  /** Finds the lineage and the revision that a restore would take, and reads no contents. */
  public BackupPoint locate(RecoveryTarget point, Consumer<String> warnings) throws IOException {
    try (Repository repository = open(openStore(), warnings)) {
      return locate(repository, point);
    }
  }

  /**
   * Like {@link #locate}, for a restore of keys, which may take them from before their deletion.
   * Another process restores them with {@link PartialRestore#asLocated}.
   */
  public BackupPoint locateKeys(
      KeySelection selection,
      KeyRestoreRules rules,
      RecoveryTarget point,
      Consumer<String> warnings)
      throws IOException {
    DeletedKeys keys =
        new DeletedKeys(
            selection, Optional.of(selection.ranges()), rules.deleteExtra(), point, Long.MAX_VALUE);
    try (Repository repository = open(openStore(), warnings)) {
      Repository view = repository.forReport();
      Optional<StateBeforeDeletion> found =
          keys.mayApply()
              ? atPoint(() -> keys.find(view, lineage, temporaryDirectory()))
              : Optional.empty();
      if (found.isEmpty()) {
        return locate(view, point);
      }
      try (StateBeforeDeletion state = found.get()) {
        return new BackupPoint(
            state.lineage(), state.revision(), LogTail.read(view.log(state.lineage())));
      }
    }
  }

  /**
   * Like {@link #locate}, and records the restore. This is for a caller that has other processes
   * restore the point, {@linkplain #withoutRecording without recording} it again.
   */
  public BackupPoint locateForNewCluster(RecoveryTarget point, Consumer<String> warnings)
      throws IOException {
    try (Repository repository = open(openStore(), warnings)) {
      BackupPoint found = locate(repository, point);
      recordRestore(repository, found);
      return found;
    }
  }

  /**
   * Chooses and records an automatic bump, for a caller that has other processes restore the point.
   * Returns the number of revisions that each of them must skip.
   */
  public long reserveBump(BackupPoint point, Consumer<String> warnings) throws IOException {
    try (Repository repository = open(openStore(), warnings)) {
      ClusterStart start =
          new StartRevision(
                  point,
                  new RepositorySource(repository, point.lineage()).usedRevisions(),
                  warnings)
              .forWholeCluster(RevisionBump.AUTO);
      new RepositorySource(repository, point.lineage()).recordStart(start, warnings);
      return start.startRevision() - point.revision();
    }
  }

  /** Returns a time at which the cluster had the state of a point. May read the log after it. */
  public Instant timeOf(BackupPoint point, Consumer<String> warnings)
      throws IOException, InterruptedException {
    Instant end = point.tail().map(LogTail::at).orElseGet(Instant::now);
    if (point.leftOutRevisions() == 0) {
      return end;
    }
    try (Repository repository = open(openStore(), warnings)) {
      return new ChangeTimes(repository, warnings)
          .nextChange(point.lineage(), point.revision())
          .orElse(end);
    }
  }

  /**
   * Returns a warning if the backup continues in later lineages, for a caller that has other
   * processes restore a whole cluster from the point.
   */
  public Optional<String> laterLineages(BackupPoint point, Consumer<String> warnings)
      throws IOException {
    try (Repository repository = open(openStore(), warnings)) {
      return LaterLineages.warning(repository, point.lineage());
    }
  }

  /** Returns whether the backup continues in later lineages than that of the point. */
  public boolean isReplaced(BackupPoint point) throws IOException {
    try (Repository repository = open(openStore(), warning -> {})) {
      return LaterLineages.exist(repository, point.lineage());
    }
  }

  private boolean endsAllLeases(Repository repository, BackupPoint point) throws IOException {
    return endsAllLeases.isPresent()
        ? endsAllLeases.get()
        : LaterLineages.exist(repository, point.lineage());
  }

  /** Whether a point is in the history of a running cluster, or of one that it has replaced. */
  boolean isBackupOf(EtcdConnection running, BackupPoint point) throws IOException {
    try (Repository repository = open(openStore(), warning -> {})) {
      long history =
          Lineage.history(
              running.clusterId(), new RepositorySource(repository, point.lineage()).prefix());
      ConfiguredCluster connected = ConfiguredCluster.here(Optional.empty(), running.endpoints());
      return new Ownership(repository, connected, running::range).newest(history).isPresent()
          && (point.lineage().clusterId() == history
              || new LineageResolver(repository, Clock.systemUTC())
                  .ofCluster(history)
                  .lineages()
                  .contains(point.lineage()));
    } catch (ForeignBackupException e) {
      return false; // Another cluster has the same id.
    }
  }

  /** Finds the round of a member that is restored alone; empty if the address names a snapshot. */
  Optional<MemberRound> roundOf(
      DataDirectories member, RevisionBump bump, RecoveryTarget point, Consumer<String> warnings)
      throws IOException {
    if (!recording && bump.isExact()) {
      return Optional.empty(); // The caller has planned for all members.
    }
    try (Repository repository = open(openStore(), warnings)) {
      Repository view = repository.forReport();
      BackupPoint found = locate(view, point);
      boolean endsAll = endsAllLeases(view, found);
      UsedRevisions used = new RepositorySource(view, found.lineage()).usedRevisions();
      return Optional.of(
          new MemberRound.Choice(member, bump, point, found, endsAll, used, Instant.now(), warnings)
              .choose());
    } catch (NotARepositoryException e) {
      return Optional.empty();
    }
  }

  private BackupPoint locate(Repository repository, RecoveryTarget point) throws IOException {
    RepositorySource history = resolve(repository, point);
    return new BackupPoint(
        history.lineage(),
        atPoint(history::revision),
        LogTail.read(repository.log(history.lineage())));
  }

  @Override
  String name() {
    return address;
  }

  @Override
  boolean keepsDownloads() {
    return ObjectStores.isRemote(address);
  }

  @Override
  RestorePreview preview(RecoveryTarget point, RestoreListener listener)
      throws IOException, InterruptedException {
    try (Repository repository = openToRead(listener::warning)) {
      RepositorySource history = resolve(repository, point);
      RestorePlan reads = atPoint(history::plan);
      long revision = reads.revision();
      BackupVerdict verdict =
          new BackupAudit(repository, history.lineage(), Clock.systemUTC()).run();
      boolean intact =
          RepositoryDescriber.restorable(repository, verdict).stream()
              .anyMatch(
                  range -> range.firstRevision() <= revision && revision <= range.lastRevision());
      Optional<DrillProof> proof = new DrillProofs(repository.log(history.lineage())).last();
      LaterLineages.warning(repository, history.lineage()).ifPresent(listener::lineageReplaced);
      if (listener.wantsUsers()) {
        BackupPoint found =
            new BackupPoint(
                history.lineage(), revision, LogTail.read(repository.log(history.lineage())));
        Passwords unused = keptPasswords(repository, found, listener, shownAmongUsers -> {});
      }
      return new RestorePreview(
          revision, Optional.of(new RestorePreview.Backup(reads, intact, verdict, proof)));
    }
  }

  @Override
  RecordedMembers members(RecoveryTarget point, RestoreListener listener)
      throws IOException, InterruptedException {
    try (Repository repository = open(openStore(), listener::warning)) {
      Repository view = repository.forReport();
      RepositorySource newest = new RepositorySource(view, resolve(view, point).lineage());
      try (RevisionStream base = atPoint(newest::openSideState)) {
        return RecordedMembers.read(base, RecordedMembers.lastReported(newest));
      }
    } catch (NotARepositoryException e) {
      return asSnapshot().members(point, listener);
    }
  }

  @Override
  PreparedRestore prepare(Restore restore) throws IOException {
    try {
      open(openStore(), warning -> {}).close();
      return super.prepare(restore);
    } catch (NotARepositoryException e) {
      return asSnapshot().prepare(restore);
    }
  }

  @Override
  OpenedSource open(RecoveryTarget point, RestoreListener listener, Optional<Path> downloads)
      throws IOException, InterruptedException {
    return open(point, listener, downloads, Optional.empty());
  }

  @Override
  OpenedSource openKeys(RecoveryTarget point, RestoreListener listener, List<KeyRange> keys)
      throws IOException, InterruptedException {
    return open(point, listener, Optional.empty(), Optional.of(keys));
  }

  private static RevisionStream stream(RepositorySource history, Optional<List<KeyRange>> only)
      throws IOException {
    return only.isPresent() ? history.openKeys(only.get()) : history.openAtBase(Reason.INITIAL);
  }

  private OpenedSource open(
      RecoveryTarget point,
      RestoreListener listener,
      Optional<Path> downloads,
      Optional<List<KeyRange>> only)
      throws IOException, InterruptedException {
    ObjectStore store = openStore();
    Optional<DownloadCache> cache =
        downloads.isPresent() ? Optional.of(cache(downloads.get(), store)) : Optional.empty();
    ReadCountingStore reads = new ReadCountingStore(cache.isPresent() ? cache.get() : store);
    Repository repository;
    try {
      repository = open(reads, withoutRepeats(listener::warning));
    } catch (NotARepositoryException e) {
      return asSnapshot().open(point, listener, Optional.empty());
    }
    try {
      // A bump has to see what is stored during the restore, so only the reading uses this view.
      Repository view = repository.forReport();
      RepositorySource history = resolve(view, point).readingAhead(objectsAhead);
      BackupPoint found = pointOf(view, history);
      List<Harm> harms = new ArrayList<>();
      Runnable bytes =
          listener.wantsBytes() && only.isEmpty()
              ? byteReporter(history, reads, listener)
              : () -> {};
      Passwords kept =
          keepsPasswords ? keptPasswords(view, found, listener, harms::add) : Passwords.NONE;
      RevisionStream stream = kept.applyTo(atPoint(() -> stream(history, only)));
      return new OpenedSource(
          stream, listener, new Opened(repository, view, found, bytes, cache, harms));
    } catch (IOException | InterruptedException | RuntimeException e) {
      repository.close();
      throw e;
    }
  }

  private static BackupPoint pointOf(Repository view, RepositorySource history) throws IOException {
    Optional<LogTail> tail = LogTail.read(view.log(history.lineage()));
    long revision =
        history.until().isEmpty() && tail.isEmpty()
            ? atPoint(history::revision)
            : history.until().orElseGet(() -> tail.orElseThrow().revision());
    return new BackupPoint(history.lineage(), revision, tail);
  }

  @Override
  List<Harm> harms(RecoveryTarget point) throws IOException, InterruptedException {
    if (passwordsPlanned || (point.equals(RecoveryTarget.NEWEST) && lineage.isEmpty())) {
      return List.of();
    }
    Consumer<String> repeatedByRestore = warning -> {};
    try (Repository repository = open(openStore(), repeatedByRestore)) {
      Repository view = repository.forReport();
      BackupPoint found = pointOf(view, resolve(view, point));
      List<Harm> harms = new ArrayList<>();
      Passwords unused =
          new UserHistory(view, found.lineage(), found.revision(), found.leftOutRevisions())
              .compare(
                  false,
                  changes -> changes.lostAuthentication().ifPresent(harms::add),
                  repeatedByRestore);
      return harms;
    } catch (NotARepositoryException e) {
      return List.of(); // A snapshot has only one state of its users.
    }
  }

  /** A restore reads its users before its keys, and so can meet the same damage twice. */
  private static Consumer<String> withoutRepeats(Consumer<String> warnings) {
    Set<String> seen = ConcurrentHashMap.newKeySet();
    return text -> {
      if (seen.add(text)) {
        warnings.accept(text);
      }
    };
  }

  private Passwords keptPasswords(
      Repository view, BackupPoint point, RestoreListener listener, Consumer<Harm> harms)
      throws IOException, InterruptedException {
    Consumer<UserChanges> report =
        changes -> {
          listener.usersCompared(changes);
          changes.lostAuthentication().ifPresent(harms);
        };
    UserHistory users =
        new UserHistory(view, point.lineage(), point.revision(), point.leftOutRevisions());
    return passwordsPlanned
        ? users.keptAsPlanned(passwordsDigest)
        : users.compare(listener.wantsUsers(), report, listener::warning);
  }

  @Override
  Optional<OpenedSource> openBeforeDeletion(DeletedKeys keys, RestoreListener listener, Path spool)
      throws IOException {
    Repository repository;
    try {
      repository = open(openStore(), listener::warning);
    } catch (NotARepositoryException e) {
      return Optional.empty(); // A snapshot has no log.
    }
    Optional<StateBeforeDeletion> found = Optional.empty();
    try {
      Repository view = repository.forReport();
      found = atPoint(() -> keys.find(view, lineage, spool));
      if (found.isEmpty()) {
        repository.close();
        return Optional.empty();
      }
      StateBeforeDeletion state = found.get();
      BackupPoint point =
          new BackupPoint(
              state.lineage(), state.revision(), LogTail.read(view.log(state.lineage())));
      RevisionStream stream =
          stream(
              new RepositorySource(view, state.lineage())
                  .at(state.revision())
                  .readingAhead(objectsAhead),
              keys.only());
      Opened owner = new Opened(repository, view, point, () -> {}, Optional.empty(), List.of());
      return Optional.of(new OpenedSource(state.applyTo(stream), listener, owner));
    } catch (IOException | RuntimeException e) {
      try (repository) {
        if (found.isPresent()) {
          found.get().close();
        }
      }
      throw e;
    }
  }

  private static Runnable byteReporter(
      RepositorySource history, ReadCountingStore reads, RestoreListener listener)
      throws IOException {
    long total = atPoint(history::plan).bytes();
    return () -> listener.bytesRead(Math.min(reads.bytes(), total), total);
  }

  private ObjectStore openStore() {
    return opener().openStore();
  }

  private RepositoryOrSnapshot opener() {
    RepositoryOrSnapshot opener =
        RepositoryOrSnapshot.at(address).withKeyset(cipher).withArchives(archives);
    return credentials.map(opener::withCredentials).orElse(opener);
  }

  private RestoreSource asSnapshot() {
    SnapshotArchive archive = opener().archive();
    return checksSnapshotHash ? snapshot(archive) : snapshotWithoutHashCheck(archive);
  }

  /** Returns the repository, or a temporary one with the snapshot that the address names. */
  private Repository openToRead(Consumer<String> warnings) throws IOException {
    try {
      return open(openStore(), warnings);
    } catch (NotARepositoryException e) {
      return opener().openSnapshot().warningTo(warnings);
    }
  }

  /** The cache closes {@code store}, and so does a failure. */
  private static DownloadCache cache(Path downloads, ObjectStore store) throws IOException {
    try {
      return DownloadCache.in(downloads, store);
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /** The repository closes {@code store}, and so does a failure. */
  private Repository open(ObjectStore store, Consumer<String> warnings) throws IOException {
    try {
      Repository repository =
          Repository.open(store, cipher).forCluster(cluster).warningTo(warnings);
      second.map(ObjectStores::open).ifPresent(repository::addSecondRepository);
      return repository;
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private RepositorySource resolve(Repository repository, RecoveryTarget point) throws IOException {
    RepositorySource source =
        atPoint(
            () ->
                new LineageResolver(repository, Clock.systemUTC())
                    .naming(lineage)
                    .toRestore(point));
    return earlierEnd
        .filter(end -> source.until().equals(OptionalLong.of(end.revision())))
        .map(source::endingWith)
        .orElse(source);
  }

  private void recordRestore(Repository repository, BackupPoint point) {
    if (recording && isEarlier(repository, point)) {
      new Successions(repository)
          .recordRestore(point.lineage(), point.revision(), Clock.systemUTC());
    }
  }

  /** The end of a replaced lineage is an earlier point too, and so is any that is in doubt. */
  private static boolean isEarlier(Repository repository, BackupPoint point) {
    try {
      return point.leftOutRevisions() > 0
          || (repository.lineages().size() > 1
              && !new Successions(repository)
                  .inUse(point.lineage())
                  .equals(List.of(point.lineage())));
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      return true;
    }
  }

  private interface Search<T> {
    T run() throws IOException;
  }

  /** Runs a step that looks for the point among the headers of the repository. */
  private static <T> T atPoint(Search<T> search) throws IOException {
    try {
      return search.run();
    } catch (LodestoneException e) {
      // Its subclasses report trouble with the repository itself, or a choice of lineage.
      throw e.getClass() == LodestoneException.class ? new PointNotFoundException(e) : e;
    }
  }

  private BackupRepository with(Consumer<BackupRepository> change) {
    BackupRepository copy = new BackupRepository(address);
    copy.credentials = credentials;
    copy.cipher = cipher;
    copy.lineage = lineage;
    copy.cluster = cluster;
    copy.second = second;
    copy.earlierEnd = earlierEnd;
    copy.endsAllLeases = endsAllLeases;
    copy.objectsAhead = objectsAhead;
    copy.recording = recording;
    copy.archives = archives;
    copy.checksSnapshotHash = checksSnapshotHash;
    copy.keepsPasswords = keepsPasswords;
    copy.passwordsPlanned = passwordsPlanned;
    copy.passwordsDigest = passwordsDigest;
    change.accept(copy);
    return copy;
  }

  private final class Opened implements OpenedSource.Owner {
    private final Repository repository;
    private final Repository cachedView;
    private final BackupPoint point;
    private final Runnable byteReporter;
    private final Optional<DownloadCache> cache;
    private final List<Harm> harms;

    Opened(
        Repository repository,
        Repository cachedView,
        BackupPoint point,
        Runnable byteReporter,
        Optional<DownloadCache> cache,
        List<Harm> harms) {
      this.harms = harms;
      this.repository = repository;
      this.cachedView = cachedView;
      this.point = point;
      this.byteReporter = byteReporter;
      this.cache = cache;
    }

    @Override
    public Optional<BackupPoint> point() {
      return Optional.of(point);
    }

    @Override
    public Optional<RepositorySource> history() {
      return Optional.of(new RepositorySource(repository, point.lineage()));
    }

    @Override
    public void recordStart(ClusterStart start, Consumer<String> warnings) {
      if (recording) {
        new RepositorySource(repository, point.lineage()).recordStart(start, warnings);
      }
    }

    /** A plain restore of the newest point writes nothing: its cluster shows what it continues. */
    @Override
    public List<Harm> harms() {
      return harms;
    }

    @Override
    public void recordSuccession(ClusterId clusterId, long bump, Consumer<String> warnings) {
      if (recording && (bump > 0 || isEarlier(repository, point))) {
        Successions.NewCluster cluster =
            new Successions.NewCluster(
                Succession.Cause.RESTORE,
                point.lineage(),
                clusterId.value(),
                point.revision() + bump,
                OptionalLong.of(point.revision()),
                0);
        OptionalWrites.tryWrite(
            "the new cluster",
            warnings,
            () -> new Successions(repository.forReport()).record(cluster, Instant.now()));
      }
    }

    @Override
    public Optional<LaterLog> laterLog(Consumer<String> warnings) {
      return earlierEnd
          .filter(end -> end.revision() >= point.revision())
          .or(() -> point.tail().map(tail -> new Complete(tail.revision(), tail.at())))
          .filter(end -> point.leftOutRevisions() > 0)
          .map(
              end ->
                  new LaterLog(
                      new RepositorySource(repository, point.lineage()).readingAhead(objectsAhead),
                      point.revision(),
                      end,
                      warnings));
    }

    @Override
    public Optional<LeaseEndingStream.Decision> leaseDecision(Consumer<String> warnings)
        throws IOException {
      Optional<LaterLog> later = laterLog(warnings).filter(LaterLog::hasLaterRevisions);
      if (!endsAllLeases(cachedView, point)) {
        return later.map(LeaseEndingStream.Decision.class::cast);
      }
      return Optional.of(
          later.isPresent() ? later.get()::endAll : holders -> Optional.of(holders.endAll()));
    }

    /**
     * Without recording, the process that has chosen the point has warned already. A lineage that
     * has begun since the first member of a round was restored is usually the new cluster's own.
     */
    @Override
    public Optional<String> laterLineages() {
      return recording && endsAllLeases.orElse(true)
          ? LaterLineages.warning(cachedView, point.lineage())
          : Optional.empty();
    }

    @Override
    public void reportBytes() {
      byteReporter.run();
    }

    @Override
    public void recordRestore() {
      BackupRepository.this.recordRestore(repository, point);
    }

    @Override
    public void dropDownloads() throws IOException {
      if (cache.isPresent()) {
        cache.get().drop();
      }
    }

    @Override
    public void close() {
      repository.close();
    }
  }
}
