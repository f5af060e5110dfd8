package io.lodestone.repository;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.repository.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.VerifyReport.Progress;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.IdempotentCreate;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.format.BaseHeaderFields;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ReadCachingStore;
import io.lodestone.repository.objects.StoredObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * A backup repository in an object store. It holds the backups of any number of clusters, with one
 * log for each {@link Lineage}. Thread-safe; closing the repository closes the store.
 */
public final class Repository implements AutoCloseable {
  private static final String ROOT = "repository.json";
  private static final String FORMAT = "lodestone-repository";
  private static final int FIRST_VERSION = 1;

  /** The version from which spans may replace entries. */
  private static final int SPAN_VERSION = 2;

  /** The version in which contents may be encrypted. */
  private static final int ENCRYPTED_VERSION = 3;

  /** The version with histories of the keys below a prefix. */
  private static final int PART_VERSION = 4;

  /** The version with both encrypted contents and histories below a prefix. */
  private static final int NEWEST_VERSION = 5;

  private static final int MAX_ROOT_BYTES = 64 << 10;
  private static final int EXPIRY_ATTEMPTS = 5;

  private final ObjectStore store;
  private final ContentCipher cipher;

  private record Root(String format, int version) {}

  private Repository(ObjectStore store, ContentCipher cipher) {
    this.store = store;
    this.cipher = cipher;
  }

  /**
   * Opens a repository without encryption keys. Fails with a LodestoneException if there is none.
   */
  public static Repository open(ObjectStore store) throws IOException {
    return open(store, ContentCipher.NONE);
  }

  /** Opens a repository. Fails with a LodestoneException and a hint if there is none. */
  public static Repository open(ObjectStore store, ContentCipher cipher) throws IOException {
    try {
      check(store, root(store));
    } catch (MissingObjectException e) {
      throw new LodestoneException(
          "there is no backup repository at " + store.location(),
          "check the address; a backup agent creates the repository when it first runs",
          e);
    }
    return new Repository(store, cipher);
  }

  /** Opens a repository, or creates an empty one, without encryption keys. */
  public static Repository openOrCreate(ObjectStore store) throws IOException {
    return openOrCreate(store, ContentCipher.NONE);
  }

  /** Opens a repository, or creates an empty one, which is durable when this returns. */
  public static Repository openOrCreate(ObjectStore store, ContentCipher cipher)
      throws IOException {
    int version = cipher.newest().isPresent() ? ENCRYPTED_VERSION : SPAN_VERSION;
    ByteString root = HeaderJson.write(new Root(FORMAT, version));
    try {
      check(store, root(store));
    } catch (MissingObjectException e) {
      if (!IdempotentCreate.create(store, ROOT, root)) {
        check(store, root(store));
      }
    }
    return new Repository(store, cipher);
  }

  private static ByteString root(ObjectStore store) throws IOException {
    try (InputStream in = store.read(ROOT, 0, MAX_ROOT_BYTES)) {
      return ByteString.readFrom(in);
    }
  }

  private static void check(ObjectStore store, ByteString bytes) {
    Root root = HeaderJson.read(Root.class, ROOT, bytes);
    if (!root.format().equals(FORMAT)
        || root.version() < FIRST_VERSION
        || root.version() > NEWEST_VERSION) {
      throw new UnsupportedFormatException(
          store.location()
              + " holds a "
              + root.format()
              + " of version "
              + root.version()
              + "; this program knows "
              + FORMAT
              + " up to version "
              + NEWEST_VERSION,
          "use the program that wrote it, or a newer one");
    }
  }

  /**
   * A view for one short query, which repeats no request for a header or a small object. Nothing
   * may be written through it. It shares this repository's store, and need not be closed.
   */
  public Repository withReadCache() {
    return new Repository(
        new ReadCachingStore(store, LineageObjectNames::isKeyIndexPrefix), cipher);
  }

  /** All lineages, by cluster and timeline. Costs one request for each. */
  public List<Lineage> lineages() throws IOException {
    List<Lineage> lineages = new ArrayList<>();
    String behind = "";
    while (true) {
      Iterator<StoredObject> next = store.list(LineageObjectNames.ROOT, behind);
      if (!next.hasNext()) {
        return lineages.stream().sorted().toList();
      }
      String name = next.next().name().substring(LineageObjectNames.ROOT.length());
      String first = name.contains("/") ? name.substring(0, name.indexOf('/')) : name;
      Lineage.parse(first).ifPresent(lineages::add);
      behind = LineageObjectNames.ROOT + first + "/~";
    }
  }

  /** The newest timeline of a cluster. */
  public Optional<Lineage> newest(long clusterId) throws IOException {
    return lineages().stream()
        .filter(lineage -> lineage.clusterId() == clusterId)
        .reduce((older, newer) -> newer);
  }

  /** The end of a lineage; empty if it has no entry. */
  public Optional<ResumePosition> lastPosition(Lineage lineage) throws IOException {
    EntryLog log = log(lineage);
    OptionalLong last = log.lastSeq();
    return last.isEmpty()
        ? Optional.empty()
        : Optional.of(ResumePositionFinder.read(log, lineage, last.getAsLong()));
  }

  /** The end of a lineage, from a few headers alone; empty if it has no base yet. */
  public Optional<LogTail> tail(Lineage lineage) throws IOException {
    return RepositoryDescriber.tail(log(lineage));
  }

  /** What can be restored of a lineage, ascending. Costs two requests for each base. */
  public List<RepositoryDescription.Range> restorable(Lineage lineage) throws IOException {
    return RepositoryDescriber.ranges(RecoveryPointIndex.read(log(lineage)).recoverable());
  }

  public RepositorySource source(Lineage lineage) {
    return new RepositorySource(store, cipher, lineage);
  }

  /**
   * Reads a lineage's keys without restoring it.
   *
   * @param spoolDirectory for rows that do not fit into memory
   */
  public BackupContents contents(Lineage lineage, Path spoolDirectory) {
    return new BackupContents(log(lineage), spoolDirectory);
  }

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
    requireKeys();
    announce(PART_VERSION);
    long history = Lineage.history(clusterId, Optional.of(prefix));
    return openWriter(history, holder, timeout, settings);
  }

  /**
   * Takes the newest timeline of a cluster over, or begins its first. Fails with {@link
   * RepositoryHeldException} while another agent holds it. Fails, and changes nothing, if the
   * existing backup has other encryption keys. Fails too if the store cannot keep writers apart.
   */
  public RepositoryWriter openWriter(
      long clusterId, WriterIdentity holder, TakeoverTimeout timeout, WriterSettings settings)
      throws IOException {
    requireConditions();
    announceContents();
    Lineage lineage = newest(clusterId).orElse(new Lineage(clusterId, 1));
    EntryLog log = log(lineage);
    OptionalLong last = log.lastSeq();
    boolean ended = last.isPresent() && log.header(last.getAsLong()).successor().isPresent();
    if (last.isPresent() && !ended && cipher.newest().isPresent()) {
      // An agent with other encryption keys must fail before it takes the log from an agent with
      // the right ones.
      ResumePosition unused = ResumePositionFinder.read(log, lineage, last.getAsLong());
    }
    Lineage open = ended ? lineage.nextTimeline() : lineage;
    return RepositoryWriter.open(log(open), open, holder, timeout, settings);
  }

  /**
   * Plans which entries of a lineage retention would delete, counted from {@code now}. Changes
   * nothing.
   */
  public ExpiryPlan planExpiry(Lineage lineage, RetentionPolicy policy, Instant now)
      throws IOException {
    return new ExpiryPlanner(log(lineage), lineage).plan(policy, now);
  }

  /**
   * Carries a plan out, also while an agent writes. Fails, and deletes nothing, if something was
   * marked or compacted since the plan was made. Whenever it stops, everything that the plan keeps
   * can be restored; planning and expiring again finishes the work.
   */
  public ExpiryReport expire(ExpiryPlan plan) throws IOException {
    announceSpans();
    return new Expiry(log(plan.lineage()), plan).execute();
  }

  /**
   * Deletes what retention does not keep, counted from now. Plans again if something was marked,
   * compacted or expired between plan and deletion, for example by an agent.
   */
  public ExpiryReport expire(Lineage lineage, RetentionPolicy policy, Clock clock)
      throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return expire(planExpiry(lineage, policy, clock.instant()));
      } catch (Expiry.OutdatedPlanException e) {
        if (attempt == EXPIRY_ATTEMPTS) {
          throw e;
        }
      }
    }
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
    announceSpans();
    announceContents();
    EntryLog log = log(lineage);
    try (CompactionNotice notice = CompactionNotice.post(log, settings.clock().instant());
        PartUploader uploader = new PartUploader(store, settings.uploads())) {
      SpanMerge merge = new SpanMerge(log, settings, uploader);
      return new LogCompactor(log, levels, merge, notice).compact();
    }
  }

  /**
   * Takes over the newest timeline of a lineage's cluster, and appends a base that is computed from
   * its newest base and the log after it; see {@link RepositoryWriter#synthesizeBase}. Fails with
   * {@link RepositoryHeldException} while an agent writes.
   */
  public boolean synthesizeBase(
      Lineage lineage, WriterIdentity holder, WriterSettings settings, Path spoolDirectory)
      throws IOException, InterruptedException {
    RecoveryPointIndex history = RecoveryPointIndex.read(log(lineage));
    RecoverableRange newest = history.newest().orElseThrow(history::empty);
    if (newest.base().state().revision() == newest.end().revision()) {
      return false;
    }
    if (!newest(lineage.clusterId()).equals(Optional.of(lineage))) {
      throw new LodestoneException(
          "lineage " + lineage + " has ended: a later timeline of its cluster carries on",
          "make a base of that one; this one can be restored as it is");
    }
    try (RepositoryWriter writer =
        openWriter(lineage.clusterId(), holder, TakeoverTimeout.WHEN_SILENT, settings)) {
      return writer.synthesizeBase(spoolDirectory);
    }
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
    if (store.location().equals(copy.store.location())) {
      throw new LodestoneException(
          store.location() + " cannot be copied into itself", "give another address");
    }
    copy.requireConditions();
    copy.announce(version());
    return RepositoryCopyRun.copy(log(lineage), copy.log(lineage), lineage, settings);
  }

  /** Keeps a revision, whatever the retention; fails if it cannot be restored. */
  public Mark mark(Lineage lineage, long revision, Clock clock) throws IOException {
    Mark mark = new Mark(revision, clock.instant());
    new Marks(log(lineage)).set(mark);
    return mark;
  }

  /** Leaves a marked revision to retention; fails if it is not marked. */
  public void unmark(Lineage lineage, long revision) throws IOException {
    new Marks(log(lineage)).remove(revision);
  }

  /** The marked revisions of a lineage, ascending. */
  public List<Mark> marks(Lineage lineage) throws IOException {
    return new Marks(log(lineage)).list();
  }

  /** Keeps the newest proof that a lineage can be restored; a later call overwrites it. */
  public void prove(Lineage lineage, DrillProof proof) throws IOException {
    new DrillProofs(log(lineage)).set(proof);
  }

  /** The newest proof; empty if there is none. */
  public Optional<DrillProof> lastProof(Lineage lineage) throws IOException {
    return new DrillProofs(log(lineage)).last();
  }

  /**
   * Stores the findings of one run of inspections, 1 MiB at most, and deletes the oldest records
   * beyond 100. The record is durable when this returns. It is encrypted if the repository is; a
   * keyset alone does not make it so, since writers without one could not continue then.
   */
  public void addInspection(Lineage lineage, ByteString findings) throws IOException {
    requireKeys();
    ContentCipher used = isEncrypted(version()) ? cipher : ContentCipher.NONE;
    new InspectionRecords(store, used, lineage).add(findings);
  }

  /** The object names of a lineage's inspection records, the one that was added last first. */
  public List<String> inspections(Lineage lineage) throws IOException {
    return new InspectionRecords(store, cipher, lineage).newestFirst();
  }

  /** The findings in one of {@link #inspections}; empty if the record was deleted meanwhile. */
  public Optional<ByteString> readInspection(Lineage lineage, String name) throws IOException {
    return new InspectionRecords(store, cipher, lineage).read(name);
  }

  /** Keeps the source's hash of a captured revision. The hash is durable when this returns. */
  public void keepSourceHash(Lineage lineage, SourceHash hash) throws IOException {
    new SourceHashes(log(lineage)).keep(hash);
  }

  /** The source's hash of that revision, if the backup can be compared with it. */
  public Optional<SourceHash> sourceHash(Lineage lineage, long revision) throws IOException {
    EntryLog log = log(lineage);
    RecoveryPointIndex history = RecoveryPointIndex.read(log);
    return new SourceHashes(log)
        .of(revision)
        .filter(hash -> SourceHashes.isComparable(history, hash));
  }

  /** The newest of the source's hashes with which the backup can be compared. */
  public Optional<SourceHash> newestSourceHash(Lineage lineage) throws IOException {
    EntryLog log = log(lineage);
    return new SourceHashes(log).newestComparable(RecoveryPointIndex.read(log));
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

  private EntryLog log(Lineage lineage) {
    return new EntryLog(store, cipher, lineage.toString());
  }

  /**
   * Raises the format version, so that a program that knows no spans reports this, and does not
   * miss the entries.
   */
  private void announceSpans() throws IOException {
    announce(SPAN_VERSION);
  }

  /**
   * Raises the format version if contents are encrypted. A program that cannot decrypt then reports
   * this, and nobody adds contents in the clear from now on.
   */
  private void announceContents() throws IOException {
    requireKeys();
    if (cipher.newest().isPresent()) {
      announce(ENCRYPTED_VERSION);
    }
  }

  /**
   * Fails if the store ignores conditions. To find out, requests the creation of an object that
   * exists, with its present content. A store that does not refuse this would let two writers share
   * one log.
   */
  private void requireConditions() throws IOException {
    if (IdempotentCreate.replaces(store, ROOT, root(store))) {
      throw new LodestoneException(
          store.location()
              + " ignores conditions: it replaced an object that it was to create only if there was"
              + " none",
          "use another store, a newer version of its server or, with Alibaba OSS and Tencent COS, a"
              + " bucket that has never kept versions: here two agents could write to the same log");
    }
  }

  private void requireKeys() throws IOException {
    if (cipher.newest().isEmpty() && isEncrypted(version())) {
      throw new LodestoneException(
          "the repository at " + store.location() + " is encrypted, and no keyset was given",
          "give the one that it was written with, with --keyset or LODESTONE_KEYSET");
    }
  }

  private static boolean isEncrypted(int version) {
    return version == ENCRYPTED_VERSION || version == NEWEST_VERSION;
  }

  /** Raises the format version. Features that the present version allows stay allowed. */
  private void announce(int version) throws IOException {
    int now = version();
    boolean both =
        Math.min(now, version) == ENCRYPTED_VERSION && Math.max(now, version) == PART_VERSION;
    int needed = both ? NEWEST_VERSION : Math.max(now, version);
    if (now < needed) {
      store.overwrite(ROOT, HeaderJson.write(new Root(FORMAT, needed)));
    }
  }

  private int version() throws IOException {
    return HeaderJson.read(Root.class, ROOT, root(store)).version();
  }

  /** Describes what can be restored, what is missing, and who writes. */
  public RepositoryDescription describe() throws IOException {
    List<RepositoryDescription.LineageDescription> described = new ArrayList<>();
    for (Lineage lineage : lineages()) {
      described.add(describe(lineage));
    }
    return new RepositoryDescription(store.location(), described);
  }

  /** The same for one lineage. */
  public RepositoryDescription.LineageDescription describe(Lineage lineage) throws IOException {
    return RepositoryDescriber.describe(store, lineage);
  }

  /** When the newest base of a lineage was captured; empty if it has none. */
  public Optional<Instant> newestBase(Lineage lineage) throws IOException {
    EntryLog log = log(lineage);
    OptionalLong last = log.lastSeq();
    long base = last.isEmpty() ? 0 : log.header(last.getAsLong()).state().baseSeq();
    return base == 0 ? Optional.empty() : log.header(base).base().map(BaseHeaderFields::capturedAt);
  }

  /** Reads and checks everything of one lineage. */
  public VerifyReport verify(Lineage lineage, Progress progress)
      throws IOException, InterruptedException {
    requireKeys();
    RepositoryVerifier verifier = new RepositoryVerifier(store, cipher, progress);
    verifier.verify(lineage);
    return verifier.report();
  }

  /** Reads and checks everything. */
  public VerifyReport verify(Progress progress) throws IOException, InterruptedException {
    requireKeys();
    RepositoryVerifier verifier = new RepositoryVerifier(store, cipher, progress);
    for (Lineage lineage : lineages()) {
      verifier.verify(lineage);
    }
    return verifier.report();
  }

  @Override
  public void close() {
    store.close();
  }
}
