package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.repository.FaultyStore.Died;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.objects.FileObjectStore;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.SharedS3Server;
import io.lodestone.repository.objects.SharedS3Server.Running;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.CompactionNotice;
import io.lodestone.repository.retention.CompactionReport;
import io.lodestone.repository.retention.Expiry;
import io.lodestone.repository.retention.ExpiryPlanner;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.repository.verify.VerifyReport.Progress;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.revisions.RandomHistory;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log whose entries are merged holds exactly what it held, for everybody and at every moment. */
@ExtendWith(SharedS3Server.class)
final class LogCompactionTest {
  private static final List<StreamItem> ITEMS = Histories.some(31);
  private static final LineageObjectNames NAMES =
      new LineageObjectNames(Histories.LINEAGE.toString());

  /** Revisions of the made-up histories are 10 ms apart. */
  private static final CompactionLevels LEVELS =
      new CompactionLevels(List.of(Duration.ofMillis(20), Duration.ofMillis(40)), 1L << 30);

  /** Between how many of the changes somebody else comes in; many try them all. */
  private static final int POINTS = Integer.getInteger("lodestone.interleaving.points", 8);

  /** For each of these, between so many more of what is read or listed. */
  private static final int LOOKS_A_POINT = 25;

  /** Before each of how many changes one crash comes; 1 tries them all. */
  private static final int CRASH_STEP = Integer.getInteger("lodestone.crash.step", 3);

  private static final CompactionLevels HIGHER =
      new CompactionLevels(
          List.of(Duration.ofMillis(20), Duration.ofMillis(40), Duration.ofMillis(80)), 1L << 30);

  @TempDir Path directory;

  @Test
  void whatIsReadStaysTheSameItemForItem() throws Exception {
    ObjectStore store = written();
    long before = count(store, NAMES.entries());
    CompactionReport report = compact(store, LEVELS);
    assertThat(report.written()).isGreaterThan(5);
    assertThat(count(store, NAMES.entries())).isEqualTo(before - report.merged());
    checkSame(store);
    for (int revision = 30; revision < 60; revision++) {
      assertThat(
              Histories.read(
                  Histories.source(store).at(revision).openAtBase(Reason.INITIAL),
                  StreamOrder.atBase()))
          .isEqualTo(
              Histories.read(
                  Histories.source(written()).at(revision).openAtBase(Reason.INITIAL),
                  StreamOrder.atBase()));
      assertThat(
              Histories.read(
                  Histories.source(store).openAfter(revision), StreamOrder.after(revision)))
          .isEqualTo(
              Histories.read(
                  Histories.source(written()).openAfter(revision), StreamOrder.after(revision)));
    }
  }

  @Test
  void aLevelIsMergedIntoTheNext() throws Exception {
    ObjectStore store = written();
    compact(store, LEVELS);
    long spans = count(store, NAMES.spans());
    compact(store, HIGHER);
    assertThat(count(store, NAMES.spans())).isLessThan(spans);
    checkSame(store);
    assertThat(compact(store, HIGHER)).isEqualTo(new CompactionReport(0, 0, 0, List.of()));
  }

  @Test
  void aCrashAnywhereLosesNothingAndTheNextRunFinishes() throws Exception {
    boolean died = true;
    for (int change = 1; died; change += CRASH_STEP) {
      ObjectStore store = written();
      compact(store, new CompactionLevels(List.of(Duration.ofMillis(20)), 1L << 30));
      died = diesBefore(change, store);
      checkSame(store);
      compact(store, HIGHER);
      checkSame(store);
      compactLater(store);
      checkSame(store);
      ObjectStore straight = written();
      compact(straight, HIGHER);
      assertThat(count(store, NAMES.entries())).isEqualTo(count(straight, NAMES.entries()));
      assertThat(verify(store).orphans()).isZero();
    }
  }

  /** When nobody thinks any more that a run that died is in progress, by whatever clock. */
  private static void compactLater(ObjectStore store) throws Exception {
    compactAt(store, CompactionNotice.LONGEST.plusMinutes(1));
    compactAt(store, CompactionNotice.LONGEST.plusMinutes(1).multipliedBy(2));
    assertThat(count(store, NAMES.compactions())).isZero();
  }

  @Test
  void deletesNothingAfterASuspensionOfOverADay() throws Exception {
    ObjectStore store = written();
    long entries = count(store, NAMES.entries());
    AtomicReference<Instant> now = new AtomicReference<>(Histories.SMALL_PARTS.clock().instant());
    ObjectStore suspending =
        new ForwardingStore(store) {
          @Override
          public boolean create(String name, ByteString bytes) throws IOException {
            if (name.startsWith(NAMES.spans())) {
              now.updateAndGet(time -> time.plus(Duration.ofDays(3)));
            }
            return super.create(name, bytes);
          }
        };
    InstantSource time = now::get;

    assertThatThrownBy(() -> compactBy(suspending, time.withZone(ZoneOffset.UTC)))
        .hasMessageContaining("over a day ago");

    assertThat(count(store, NAMES.entries())).isEqualTo(entries);
    checkSame(store);
  }

  private static void compactAt(ObjectStore store, Duration fromNow) throws Exception {
    compactBy(store, Clock.offset(Histories.SMALL_PARTS.clock(), fromNow));
  }

  private static void compactBy(ObjectStore store, Clock later) throws Exception {
    WriterSettings now = Histories.SMALL_PARTS;
    WriterSettings settings =
        new WriterSettings(
            now.partBytes(),
            now.frameBytes(),
            now.compressionLevel(),
            now.uploads(),
            now.heartbeatEvery(),
            later);
    LogCompactor.compact(Repository.open(store), Histories.LINEAGE, HIGHER, settings);
  }

  /** A compaction by a clock that is years behind: nothing that it has written is taken away. */
  @Test
  void aRunWhoseClockIsWrongIsNotTakenForOneThatDied() throws Exception {
    ObjectStore store = written();
    EntryLog log = new EntryLog(store, ContentCipher.NONE, Histories.LINEAGE);
    Instant now = Instant.parse("2026-06-01T00:00:00Z");
    for (Instant wrong : List.of(Instant.EPOCH, Instant.parse("2031-01-01T00:00:00Z"))) {
      try (CompactionNotice behind = CompactionNotice.post(log, wrong);
          CompactionNotice right = CompactionNotice.post(log, now)) {
        assertThat(right.isAlone()).as("beside %s", behind).isFalse();
      }
    }
  }

  private static boolean diesBefore(int change, ObjectStore store) throws Exception {
    try {
      compact(new FaultyStore(store).dieBefore(change), HIGHER);
      return false;
    } catch (Died e) {
      return true;
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void twoAtOnceLoseNothingWhereverOneComesBetweenTheOther(boolean higherComes) throws Exception {
    ObjectStore start = written();
    compact(start, new CompactionLevels(List.of(Duration.ofMillis(20)), 1L << 30));
    int changes = counted(start, higherComes ? LEVELS : HIGHER).changes();
    assertThat(changes).isGreaterThan(15);
    for (int change = 1; change <= changes; change += 1 + changes / POINTS) {
      int point = change;
      interleave(start, higherComes, (store, other) -> store.runBefore(point, other));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  @Tag("ci")
  void twoAtOnceLoseNothingWhateverOneHasReadBeforeTheOtherComes(boolean higherComes)
      throws Exception {
    ObjectStore start = written();
    int looks = counted(start, higherComes ? LEVELS : HIGHER).looks();
    for (int look = 1; look <= looks; look += 1 + looks / (LOOKS_A_POINT * POINTS)) {
      int point = look;
      interleave(start, higherComes, (store, other) -> store.runBeforeLook(point, other));
    }
  }

  private static FaultyStore counted(ObjectStore start, CompactionLevels levels) throws Exception {
    FaultyStore alone = new FaultyStore(Histories.copyOf(start));
    compactPlainly(alone, levels);
    return alone;
  }

  /** Runs one compaction, and in the middle of it, as it is told, the other. */
  private static void interleave(
      ObjectStore start, boolean higherComes, BiConsumer<FaultyStore, Runnable> when)
      throws Exception {
    ObjectStore store = Histories.copyOf(start);
    FaultyStore between = new FaultyStore(store);
    CompactionLevels comes = higherComes ? HIGHER : LEVELS;
    CompactionLevels goesOn = higherComes ? LEVELS : HIGHER;
    when.accept(between, Histories.repeatable(() -> compactPlainly(store, comes)));
    Histories.repeatable(() -> compactPlainly(between, goesOn)).run();
    checkFinished(store);
  }

  @Test
  void twoThreadsAtOnceLoseNothing() throws Exception {
    ObjectStore start = written();
    for (int round = 0; round < 6; round++) {
      ObjectStore store = Histories.copyOf(start);
      Histories.together(() -> compactPlainly(store, LEVELS), () -> compactPlainly(store, HIGHER));
      checkFinished(store);
    }
  }

  /** Nothing is lost, and the next run leaves nothing over. */
  private static void checkFinished(ObjectStore store) throws Exception {
    checkSame(store);
    compact(store, HIGHER);
    checkSame(store);
    assertThat(verify(store).orphans()).isZero();
  }

  private static void compactPlainly(ObjectStore store, CompactionLevels levels)
      throws IOException, InterruptedException {
    LogCompactor.compact(Repository.open(store), Histories.LINEAGE, levels, Histories.SMALL_PARTS);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 5})
  @Tag("slow")
  @Tag("ci")
  void aReaderUnderWayGoesOnWhereItWas(int objectsAhead) throws Exception {
    for (int items = 1; items < ITEMS.size(); items += 7) {
      ObjectStore store = written();
      List<StreamItem> read = new ArrayList<>();
      try (RevisionStream stream =
          Histories.source(store).readingAhead(objectsAhead).openAtBase(Reason.INITIAL)) {
        for (int i = 0; i < items; i++) {
          read.add(stream.next());
        }
        compact(store, LEVELS);
        compact(store, HIGHER);
        for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
          read.add(item);
        }
      }
      assertThat(read).as("compacted after %d items", items).isEqualTo(ITEMS);
    }
  }

  /** By merging, merging anew what was merged, and expiry. */
  @Test
  void whatIsReplacedWhileItIsVerifiedIsNoDamage() throws Exception {
    ObjectStore start = written();
    compact(start, new CompactionLevels(List.of(Duration.ofMillis(20)), 1L << 30));
    RetentionPolicy newest = new RetentionPolicy(Duration.ZERO, List.of());
    FaultyStore alone = new FaultyStore(Histories.copyOf(start));
    assertThat(verify(alone).problems()).isEmpty();
    for (int look = 1; look <= alone.looks(); look += 1 + alone.looks() / (10 * POINTS)) {
      ObjectStore store = Histories.copyOf(start);
      FaultyStore verified = new FaultyStore(store);
      verified.runBeforeLook(
          look,
          Histories.repeatable(
              () -> {
                compactPlainly(store, HIGHER);
                Repository repository = Repository.open(store);
                Expiry.run(
                    repository,
                    new ExpiryPlanner(repository.log(Histories.LINEAGE)).plan(newest, Instant.MAX));
              }));
      assertThat(verify(verified).problems()).as("merged before look %d", look).isEmpty();
    }
  }

  @Test
  void aPointIsTheSameHoweverFarIsReadAhead() throws Exception {
    ObjectStore store = written();
    for (int revision = 30; revision <= 60; revision += 6) {
      RepositorySource point = Histories.source(store).at(revision);
      assertThat(
              Histories.read(
                  point.readingAhead(4).openAtBase(Reason.INITIAL), StreamOrder.atBase()))
          .isEqualTo(Histories.read(point.openAtBase(Reason.INITIAL), StreamOrder.atBase()));
    }
  }

  @Test
  void theLeasesAtTheEndAreKnown() throws Exception {
    RandomHistory history = new RandomHistory(17);
    List<StreamItem> items = history.stream(30, 900);
    ObjectStore store = new MemoryObjectStore();
    Histories.write(store, items, 1);
    compact(store, LEVELS);
    ResumePosition position =
        ResumePosition.last(Repository.open(store).log(Histories.LINEAGE)).orElseThrow();
    assertThat(position.end().orElseThrow().leases()).isEqualTo(history.leases());
  }

  @Test
  void anAgentGoesOnBehindACompactedLog() throws Exception {
    ObjectStore store = new MemoryObjectStore();
    int middle = ITEMS.indexOf(lastComplete(45)) + 1;
    Histories.write(store, ITEMS.subList(0, middle), 1);
    compact(store, LEVELS);
    Histories.write(store, ITEMS.subList(middle, ITEMS.size()), 1);
    compact(store, LEVELS);
    checkSame(store);
  }

  private static StreamItem lastComplete(long revision) {
    return ITEMS.stream()
        .filter(item -> item instanceof Complete mark && mark.revision() == revision)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aSpanThatIsDamagedOrMissingIsNamed() throws Exception {
    ObjectStore store = written();
    compact(store, LEVELS);
    String name = store.list(NAMES.spans(), "").next().name();
    store.overwrite(name, ByteString.copyFromUtf8("LODELOG"));
    assertThat(problems(store)).contains(name);
    assertThatThrownBy(() -> Histories.read(store)).hasMessageContaining(name);

    store.delete(name);
    String first = NAMES.entry(NAMES.spanOf(name).orElseThrow().firstSeq());
    assertThat(problems(store)).contains(first);
    assertThatThrownBy(() -> Histories.read(store)).hasMessageContaining(first);
  }

  private static List<String> problems(ObjectStore store) throws Exception {
    return verify(store).problems().stream().map(Damage::object).toList();
  }

  @Test
  void filesAreCompactedAlike() throws Exception {
    compactedAndExpired(new FileObjectStore(directory));
  }

  @Test
  void bucketsAreCompactedAlike(Running running) throws Exception {
    try (ObjectStore store = running.freshS3()) {
      compactedAndExpired(store);
    }
  }

  private static void compactedAndExpired(ObjectStore store) throws Exception {
    Histories.write(store, ITEMS, 1);
    compact(store, LEVELS);
    checkSame(store);
    Repository repository = Repository.open(store);
    RetentionPolicy hour = RetentionPolicy.parse("any point for 1 h");
    Expiry.run(
        repository, new ExpiryPlanner(repository.log(Histories.LINEAGE)).plan(hour, Instant.MAX));
    checkSame(store);
  }

  private static ObjectStore written() throws Exception {
    ObjectStore store = new MemoryObjectStore();
    Histories.write(store, ITEMS, 1);
    return store;
  }

  private static CompactionReport compact(ObjectStore store, CompactionLevels levels)
      throws Exception {
    return LogCompactor.compact(
        Repository.open(store), Histories.LINEAGE, levels, Histories.SMALL_PARTS);
  }

  private static void checkSame(ObjectStore store) throws Exception {
    assertThat(Histories.read(store)).isEqualTo(ITEMS);
    assertThat(verify(store).problems()).isEmpty();
  }

  private static VerifyReport verify(ObjectStore store) throws Exception {
    return RepositoryVerifier.verify(Repository.open(store), Progress.NONE);
  }

  private static long count(ObjectStore store, String prefix) throws Exception {
    long count = 0;
    Iterator<StoredObject> listed = store.list(prefix, "");
    while (listed.hasNext()) {
      listed.next();
      count++;
    }
    return count;
  }
}
