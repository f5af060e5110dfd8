package io.lodestone.repository.source;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.detour.DetouringStream;
import io.lodestone.repository.detour.LineageReader;
import io.lodestone.repository.detour.RestorePlanner;
import io.lodestone.repository.format.KeyRanges;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.lineage.UsedRevisions;
import io.lodestone.repository.lookup.SelectedStateStream;
import io.lodestone.repository.notes.ClusterStart;
import io.lodestone.repository.notes.ClusterStarts;
import io.lodestone.repository.notes.DrillProof;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.notes.LineageNotes;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.point.EarlierEndStream;
import io.lodestone.repository.point.LogStream;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.point.RestorePlan;
import io.lodestone.repository.point.RestoreSize;
import io.lodestone.repository.point.SideStateStream;
import io.lodestone.repository.storage.Repository;
import io.lodestone.revisions.RevisionLimitStream;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Reads the backup of one {@link Lineage} as a stream of revisions: up to its present end, or up to
 * a given revision or time. Checks everything while reading. If {@link #openAtBase} meets damage,
 * it takes another way to the same revision, and the stream begins again with another base. If
 * there is none, it fails with the damaged object and the newest revision that can be restored.
 *
 * <p>Holds one object of at most 64 MiB in memory, besides those that are {@linkplain #readingAhead
 * read ahead}. Immutable.
 */
public final class RepositorySource implements RevisionSource {
  /** How far the clocks of two machines may be apart without either being wrong. */
  static final Duration CLOCKS_APART = Duration.ofMinutes(1);

  private final LineageReader reader;
  private final Lineage lineage;
  private final OptionalLong until;
  private final Optional<Complete> earlierEnd;
  private final int objectsAhead;

  public RepositorySource(Repository repository, Lineage lineage) {
    this(LineageReader.of(repository, lineage), lineage, OptionalLong.empty(), Optional.empty(), 0);
  }

  private RepositorySource(
      LineageReader reader,
      Lineage lineage,
      OptionalLong until,
      Optional<Complete> earlierEnd,
      int objectsAhead) {
    this.reader = reader;
    this.lineage = lineage;
    this.until = until;
    this.earlierEnd = earlierEnd;
    this.objectsAhead = objectsAhead;
  }

  /**
   * The same source, of which {@code objects} parts are read and checked ahead; 0 for none. Each is
   * read on a thread of its own and held in memory, and usually has up to 8 MiB.
   */
  public RepositorySource readingAhead(int objects) {
    return new RepositorySource(reader, lineage, until, earlierEnd, objects);
  }

  /** The same source, which fails at the first damaged object. It uses no second repository. */
  public RepositorySource withoutDetours() {
    return new RepositorySource(
        LineageReader.strict(log()), lineage, until, earlierEnd, objectsAhead);
  }

  /** The same lineage, cut at main revision {@code revision}. */
  public RepositorySource at(long revision) {
    return new RepositorySource(
        reader,
        lineage,
        OptionalLong.of(revision),
        earlierEnd.filter(end -> end.revision() == revision),
        objectsAhead);
  }

  /**
   * The same lineage, as it was when it ended with this mark. Users, leases and compactions raise
   * no revision, so {@link #at(long)} includes those that were recorded after that.
   */
  public RepositorySource endingWith(Complete end) {
    return new RepositorySource(
        reader, lineage, OptionalLong.of(end.revision()), Optional.of(end), objectsAhead);
  }

  /**
   * The same lineage, cut at the last revision that was complete at {@code time}, by the clock of
   * the agent that captured it. Fails if nothing is known about that time, or if that clock was
   * changed so that several revisions are possible.
   */
  public RepositorySource at(Instant time) throws IOException {
    return at(time, Instant.MAX.minus(CLOCKS_APART));
  }

  /**
   * Like {@link #at(Instant)}, if the present time is {@code now}: an agent that has recorded later
   * times had a wrong clock.
   */
  public RepositorySource at(Instant time, Instant now) throws IOException {
    return at(time, now, warning -> {});
  }

  /** The same, with a warning if the backup ends long before that time. */
  public RepositorySource at(Instant time, Instant now, Consumer<String> warnings)
      throws IOException {

    RecoveryPointIndex recoveryPoints = RecoveryPointIndex.read(log());
    long revision = recoveryPoints.revisionAt(time, now.plus(CLOCKS_APART));
    LogState end = recoveryPoints.newest().orElseThrow().end();
    if (revision == end.revision()
        && Duration.between(end.at(), time).compareTo(CLOCKS_APART) > 0) {
      warnings.accept(
          "lineage "
              + lineage
              + " ends at "
              + end.at().truncatedTo(ChronoUnit.SECONDS)
              + ", before "
              + time
              + "; using its newest revision, "
              + revision);
    }
    return at(revision);
  }

  public Lineage lineage() {
    return lineage;
  }

  /** The revisions that clients may have seen in this lineage, or in any related one. */
  public UsedRevisions usedRevisions() throws IOException {
    Origins origins = new Origins(log());
    return UsedRevisions.read(origins, UsedRevisions.related(origins, lineage, origins.lineages()));
  }

  /** Records a revision bump, so that the next one starts above it. A failure is a warning. */
  public void recordStart(ClusterStart start, Consumer<String> warnings) {
    OptionalWrites.tryWrite(
        "the revision bump", warnings, () -> new ClusterStarts(log()).add(start));
  }

  /** The bases of the whole lineage with their logs, wherever this source is cut. */
  public RecoveryPointIndex recoveryPoints() throws IOException {
    return RecoveryPointIndex.read(log());
  }

  /** The prefix of the keys that the lineage has; empty if it has a whole cluster. */
  public Optional<ByteString> prefix() throws IOException {
    return recoveryPoints()
        .newest()
        .map(RecoverableRange::prefix)
        .filter(found -> !found.isEmpty());
  }

  /** What agents have noted about the lineage: its members and its mass deletions. */
  public LineageNotes notes() {
    return new LineageNotes(log());
  }

  /** The revision at which this source is cut; empty if it goes to the end. */
  public OptionalLong until() {
    return until;
  }

  /**
   * The amount of data that {@link #openAtBase} will read. Reads a few headers, and lists the
   * objects of that range.
   */
  public RestorePlan plan() throws IOException {
    RecoveryPointIndex recoveryPoints = index();
    return new RestorePlanner(recoveryPoints.log())
        .plan(recoveryPoints, start(recoveryPoints), until);
  }

  /**
   * How many seconds restoring the newest point of a lineage may take, by the speed of the last
   * drill; empty if there was none. Lists the objects that a restore will read.
   */
  public static OptionalDouble restoreSeconds(Repository repository, Lineage lineage)
      throws IOException {
    Optional<DrillProof> proof = new DrillProofs(repository.log(lineage)).last();
    return proof.isEmpty()
        ? OptionalDouble.empty()
        : proof.get().secondsFor(new RepositorySource(repository, lineage).plan().bytes());
  }

  /**
   * The revision that this source ends at, if that was captured. Fails otherwise, and if damage
   * hides the newest revision.
   */
  public long revision() throws IOException {
    RecoverableRange range = start(index());
    return until.orElse(range.end().revision());
  }

  private RecoveryPointIndex index() throws IOException {
    RecoveryPointIndex all = RecoveryPointIndex.read(log(), this::isBestRange);
    return reader.covering(all, until.isPresent() ? until.getAsLong() : reader.newestRevision(all));
  }

  /** Whether no older range is needed to reach the end of this source. */
  private boolean isBestRange(RecoverableRange range) {
    return until.isEmpty()
        || (range.covers(until.getAsLong())
            && range.base().state().revision() <= until.getAsLong()
            && !beginsAfterEarlierEnd(range));
  }

  /** Times never decrease after a base, so no base that the end needs has a later time. */
  private boolean beginsAfterEarlierEnd(RecoverableRange range) {
    return earlierEnd.filter(end -> range.base().state().at().isAfter(end.at())).isPresent();
  }

  /**
   * Opens a stream from the newest base or, if this source is cut, from the best base for that
   * revision.
   */
  @Override
  public RevisionStream openAtBase(Reason reason) throws IOException {
    return openAvoidingDamage((source, recoveryPoints) -> source.open(recoveryPoints, reason));
  }

  /**
   * Opens a stream that leads to the same state of these keys as {@link #openAtBase}, and reads
   * little else. It has no leases, users or members.
   */
  public RevisionStream openKeys(List<KeyRange> keys) throws IOException {
    return openAvoidingDamage(
        (source, recoveryPoints) -> {
          RecoverableRange range = source.start(recoveryPoints);
          long revision = source.until.orElse(range.end().revision());
          return new SelectedStateStream(recoveryPoints, range, revision, KeyRanges.of(keys));
        });
  }

  /**
   * Opens a stream with what {@link #openAtBase} delivers before the first row: the start of the
   * base, and its leases, users and members.
   */
  public RevisionStream openSideState() throws IOException {
    return openAvoidingDamage(
        (source, recoveryPoints) ->
            new SideStateStream(recoveryPoints.log(), source.start(recoveryPoints).base().seq()));
  }

  private interface Opening {
    RevisionStream open(RepositorySource source, RecoveryPointIndex recoveryPoints)
        throws IOException;
  }

  private RevisionStream openAvoidingDamage(Opening opening) throws IOException {
    RecoveryPointIndex recoveryPoints = index();
    RevisionStream usual = opening.open(this, recoveryPoints);
    if (reader.listener().isEmpty()) {
      return usual;
    }
    long revision = until.orElse(start(recoveryPoints).end().revision());
    return new DetouringStream(
        usual,
        revision,
        () -> opening.open(at(revision), reader.detour(revision)),
        damage ->
            reader
                .listener()
                .get()
                .found(log(), List.of(damage), "revision " + revision + " is complete without it"));
  }

  private RevisionStream open(RecoveryPointIndex recoveryPoints, Reason reason) throws IOException {
    RecoverableRange range = start(recoveryPoints);
    return cut(
        new LogStream(
            recoveryPoints.log(),
            range.base().seq(),
            lastSeq(recoveryPoints, range),
            Optional.of(reason),
            false,
            objectsAhead));
  }

  /** The last entry to read. If objects are read ahead, none after the cut is read. */
  private long lastSeq(RecoveryPointIndex recoveryPoints, RecoverableRange range)
      throws IOException {
    boolean cut =
        objectsAhead > 0
            && until.isPresent()
            && until.getAsLong() < range.end().revision()
            && until.getAsLong() > range.base().state().revision();
    return cut ? recoveryPoints.lastNeeded(range, until.getAsLong()) : range.lastSeq();
  }

  private RecoverableRange start(RecoveryPointIndex recoveryPoints) {
    if (until.isPresent()) {
      return Lists.reverse(recoveryPoints.recoverable()).stream()
          .filter(this::isBestRange)
          .findFirst()
          .orElseGet(() -> recoveryPoints.covering(until.getAsLong()));
    }
    return recoveryPoints.newest().orElseThrow(recoveryPoints::empty);
  }

  /**
   * If {@code revision} is in the log, delivers the changes after it, up to the end of the log. A
   * base in between is delivered only if it has new information. Otherwise (also if something after
   * it has expired) begins with a base, with the reason COMPACTED, or DIVERGED if the log does not
   * reach that far.
   */
  @Override
  public RevisionStream openAfter(long revision) throws IOException {
    EntryLog log = log();
    RecoveryPointIndex recoveryPoints = RecoveryPointIndex.read(log);
    RecoverableRange newest = recoveryPoints.newest().orElseThrow(recoveryPoints::empty);
    if (revision > newest.end().revision()) {
      return openAtBase(Reason.DIVERGED);
    }
    Optional<RecoverableRange> holding =
        recoveryPoints.recoverable().stream()
            .filter(range -> range.base().state().revision() <= revision)
            .filter(range -> range.end().revision() >= revision)
            .reduce((older, newer) -> newer);
    return holding.isEmpty() || !recoveryPoints.isCompleteFrom(holding.get())
        ? openAtBase(Reason.COMPACTED)
        : cut(changes(log, recoveryPoints, holding.get(), revision));
  }

  /**
   * Leads from the state at {@code revision} to the newest one: by the newest base if that is
   * later, else by the changes. Reads at most what a restore of the newest state would.
   */
  public RevisionStream openFromStateAt(long revision) throws IOException {
    return plan().baseRevision() > revision ? openAtBase(Reason.INITIAL) : openAfter(revision);
  }

  private RevisionStream changes(
      EntryLog log, RecoveryPointIndex recoveryPoints, RecoverableRange range, long revision)
      throws IOException {
    long from = recoveryPoints.firstAbove(range, revision).orElse(range.lastSeq() + 1);
    long complete = from > range.base().seq() ? log.header(from - 1).state().revision() : revision;
    LogStream entries =
        new LogStream(log, from, recoveryPoints.lastSeq(), Optional.empty(), false, objectsAhead);
    return new SkipToRevisionStream(entries, revision, complete);
  }

  private RevisionStream cut(RevisionStream stream) {
    if (until.isEmpty()) {
      return stream;
    }
    RevisionStream limited = new RevisionLimitStream(stream, until.getAsLong());
    return earlierEnd.isPresent() ? new EarlierEndStream(limited, earlierEnd.get()) : limited;
  }

  private EntryLog log() {
    return reader.log();
  }

  /**
   * Shortens a stream of changes for a reader that already has everything up to {@code revision}.
   * Skips all items up to the end of that revision. Delivers everything after it, also lease
   * changes and compactions that come before the next change of a key. If a new base begins,
   * everything from there on is delivered. Confined to one reader.
   */
  private static final class SkipToRevisionStream implements RevisionStream {
    private final RevisionStream stream;
    private final long revision;
    private long complete;
    private boolean passing;

    /**
     * @param complete the last complete revision before the first item of {@code stream}
     */
    SkipToRevisionStream(RevisionStream stream, long revision, long complete) {
      this.stream = stream;
      this.revision = revision;
      this.complete = complete;
    }

    @Override
    public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
      while (true) {
        Optional<StreamItem> item = stream.poll(maxWait);
        if (item.isEmpty() || passing || passes(item.get())) {
          return item;
        }
      }
    }

    private boolean passes(StreamItem item) {
      if (item instanceof BaseStart || item instanceof End) {
        passing = true;
        return true;
      }
      if (item instanceof RevisionRecord record) {
        passing = record.main() > revision;
        return passing;
      }
      boolean had = complete < revision;
      if (item instanceof Complete mark) {
        complete = mark.revision();
        return false;
      }
      return !had;
    }

    @Override
    public void close() throws IOException {
      stream.close();
    }
  }

  /** Estimates what a restore of this point writes. Reads a few dozen headers. */
  public RestoreSize estimateSize() throws IOException {
    return RestoreSize.estimate(log(), plan());
  }
}
