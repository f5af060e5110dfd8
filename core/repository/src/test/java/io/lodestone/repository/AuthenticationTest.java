package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.TrueHistory.State;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.contents.BackupState;
import io.lodestone.repository.copy.LineageCopier;
import io.lodestone.repository.copy.RepositoryCopySettings;
import io.lodestone.repository.files.FileSet;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.format.CompressedFrames;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartHeader;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.format.Sha256;
import io.lodestone.repository.format.UnauthenticatedException;
import io.lodestone.repository.inspections.InspectionRecords;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.lineage.OriginFinder;
import io.lodestone.repository.notes.ClusterStart;
import io.lodestone.repository.notes.LineageNotes;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.recovery.RecoveryRecords;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.repository.write.FencedLogWriter;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a keyset vouches for, and what its writers must not come to vouch for. */
@NullMarked
final class AuthenticationTest {
  private static final Keyset KEYS = Keyset.generate();
  private static final ContentCipher LENIENT = KEYS.allowingUnauthenticated();
  private static final Lineage LINEAGE = Histories.LINEAGE;
  private static final long BASE_SEQ = 2;
  private static final CompactionLevels LEVELS =
      new CompactionLevels(List.of(Duration.ofMillis(60)), 1L << 30);

  private static final ByteString LARGE_KEY = ByteString.copyFromUtf8("large");

  private final TrueHistory truth = new TrueHistory(3);
  private final ObjectStore store = new MemoryObjectStore();
  private final Forger forger = new Forger(store);

  @TempDir Path folder;

  @Test
  void refusesPlainBackupUnlessAllowed() throws Exception {
    truth.backUp(store, ContentCipher.NONE, 10, 30);

    assertRefused(() -> restore(KEYS, 30));
    assertThat(restore(LENIENT, 30)).isEqualTo(truth.at(30));
  }

  @Test
  void readsPlainBeginningThatEncryptedEntriesChainTo() throws Exception {
    truth.backUp(store, ContentCipher.NONE, 10, 30);
    truth.continueBackup(store, LENIENT, 0, 40);

    assertThat(truth.continueBackup(store, KEYS, 0, 50)).isEqualTo(LINEAGE);
    for (long revision : List.of(10, 20, 30, 50)) {
      assertThat(restore(KEYS, revision).keys()).isEqualTo(truth.at(revision).keys());
    }
    assertThat(
            RepositoryVerifier.verify(Repository.open(store, KEYS), VerifyReport.Progress.NONE)
                .problems())
        .isEmpty();
  }

  @Test
  void refusesChangedPlainBeginning() throws Exception {
    truth.backUp(store, ContentCipher.NONE, 10, 30);
    truth.continueBackup(store, LENIENT, 0, 40);

    forger.replaceValues(log(LENIENT), BASE_SEQ);

    assertRefused(() -> restore(KEYS, 10));
  }

  @Test
  void beginsNewLineageIfNewestBaseLiesBeforePlainSpan() throws Exception {
    truth.backUp(store, ContentCipher.NONE, 10, 40);
    LogCompactor.compact(Repository.open(store), LINEAGE, LEVELS, Histories.SMALL_PARTS);
    truth.continueBackup(store, LENIENT, 0, 50);
    assertRefused(() -> restore(KEYS, 50));
    assertThat(restore(LENIENT, 50)).isEqualTo(truth.at(50));

    assertThat(truth.continueBackup(store, KEYS, 55, 60)).isEqualTo(LINEAGE.nextTimeline());
  }

  @Test
  void beginsNewLineageAfterPlainLogWithoutReportingLoss() throws Exception {
    truth.backUp(store, ContentCipher.NONE, 10, 30);

    Lineage next = truth.continueBackup(store, KEYS, 35, 40);

    Repository repository = Repository.open(store, KEYS);
    assertThat(next).isEqualTo(LINEAGE.nextTimeline());
    assertThat(State.restoredFrom(new RepositorySource(repository, next))).isEqualTo(truth.at(40));
    assertRefused(() -> restore(KEYS, 30));
    assertThat(OriginFinder.record(repository, next, "host")).isTrue();
    assertThat(new Origins(store, KEYS).recorded(next).orElseThrow().relation())
        .isEqualTo(LineageOrigin.Relation.CONTINUES);
  }

  @Test
  void doesNotChainToForgedEntryBehindClaim() throws Exception {
    truth.backUp(store, KEYS, 10, 30);
    forger.appendSegment();
    forger.appendClaim();

    assertThat(truth.continueBackup(store, KEYS, 35, 40)).isEqualTo(LINEAGE.nextTimeline());
    assertThatThrownBy(() -> restore(KEYS, 31))
        .isInstanceOfSatisfying(
            UnauthenticatedException.class, e -> assertThat(e.hint()).startsWith("revision 30 "));
    assertThat(restore(KEYS, 30)).isEqualTo(truth.at(30));
  }

  /** As after many starts of an agent that could store nothing. */
  @Test
  void readsEachOfManyClaimsOnlyFewTimes() throws Exception {
    truth.backUp(store, KEYS, 10, 30);
    int claims = 60;
    for (int i = 0; i < claims; i++) {
      forger.appendClaim();
    }
    AtomicInteger reads = new AtomicInteger();
    ObjectStore counted =
        new ForwardingStore(store) {
          @Override
          public InputStream read(String name, long offset, long length) throws IOException {
            reads.incrementAndGet();
            return super.read(name, offset, length);
          }
        };

    assertThat(truth.continueBackup(counted, KEYS, 0, 40)).isEqualTo(LINEAGE);
    assertThat(reads.getAndSet(0)).isLessThan(8 * claims);
    assertThat(State.restoredFrom(new RepositorySource(Repository.open(counted, KEYS), LINEAGE)))
        .isEqualTo(truth.at(40));
    assertThat(reads).hasValueLessThan(8 * claims);
  }

  @Test
  void checksLogEndAgainWhenClaiming() throws Exception {
    truth.backUp(store, KEYS, 10, 30);
    long last = log(KEYS).lastSeq().orElseThrow();
    forger.appendSegment();

    assertRefused(
        () ->
            FencedLogWriter.claim(
                log(KEYS), Histories.HOLDER, TakeoverTimeout.WHEN_SILENT, Clock.systemUTC()));
    assertThat(log(KEYS).lastSeq()).hasValue(last + 1);
  }

  @Test
  void doesNotVouchForForgeryThatWasHiddenAsExpired() throws Exception {
    truth.backUp(store, KEYS, 10, 30);
    forger.appendSegment();
    long forged = log(KEYS).lastSeq().orElseThrow();
    forger.expire(forged, forged);
    assertThat(truth.continueBackup(store, KEYS, 35, 40)).isEqualTo(LINEAGE);

    for (String span : Harm.names(store, log(KEYS).names().spans())) {
      store.delete(span);
    }

    assertRefused(() -> log(KEYS).read(forged));
  }

  @Test
  void neitherMergesNorCopiesForgedSpan() throws Exception {
    truth.backUp(store, KEYS, 10, 60);
    long covered = BASE_SEQ + 3;
    forger.coverWithSpan(log(KEYS), covered);
    Repository repository = Repository.open(store, KEYS);

    assertThat(LogCompactor.compact(repository, LINEAGE, LEVELS, Histories.SMALL_PARTS).merged())
        .isPositive();

    assertRefused(() -> log(KEYS).read(covered));
    assertRefused(
        () ->
            LineageCopier.copy(
                repository,
                Repository.openOrCreate(new MemoryObjectStore(), KEYS),
                LINEAGE,
                new RepositoryCopySettings(Histories.HOLDER, 1, Histories.SMALL_PARTS, n -> {})));
  }

  @Test
  void refusesEncryptedEntryOfAnotherHistory() throws Exception {
    truth.backUp(store, KEYS, 10, 30);
    ObjectStore other = new MemoryObjectStore();
    new TrueHistory(4).backUp(other, KEYS, 10, 30);
    String name = log(KEYS).names().entry(BASE_SEQ + 2);
    store.overwrite(name, new Forger(other).bytes(name));

    BackupState state = new BackupContents(Repository.open(store, KEYS), LINEAGE, folder).at(30);

    assertThatThrownBy(() -> state.get(ByteString.copyFromUtf8("absent")))
        .isInstanceOf(CorruptDataException.class);
  }

  @Test
  void encryptsEntryWhoseContentIsAllInParts() throws Exception {
    EntryHeader base = writeOnlyParts(10);
    assertRestoresWithLargeKey(10);

    forger.keepParts(base, base.parts().size());

    assertRefused(() -> restore(KEYS, 10));
  }

  @Test
  void readsAndContinuesPlainHeaderOfEarlierBuild() throws Exception {
    asEarlierBuild(writeOnlyParts(10));

    assertRestoresWithLargeKey(10);
    assertThat(truth.continueBackup(store, KEYS, 0, 20)).isEqualTo(LINEAGE);
    assertRestoresWithLargeKey(20);
  }

  @Test
  void refusesPlainHeaderOfEarlierBuildWithoutItsLastParts() throws Exception {
    EntryHeader base = asEarlierBuild(writeOnlyParts(10));

    forger.keepParts(base, base.parts().size() - 1);

    assertRefused(() -> restore(KEYS, 10));
  }

  @Test
  void doesNotChainToForgeryThroughPlainHeaderOfEarlierBuild() throws Exception {
    truth.backUp(store, ContentCipher.NONE, 10, 20);
    asEarlierBuild(writeOnlyParts(30));
    assertRestoresWithLargeKey(30);

    assertThat(truth.continueBackup(store, KEYS, 35, 40)).isEqualTo(LINEAGE.nextTimeline());
    assertRefused(() -> restore(KEYS, 10));
  }

  @Test
  void ignoresPlainNotes() throws Exception {
    truth.backUp(store, KEYS, 10, 20);
    MemberList members = new MemberList(Instant.EPOCH, List.of());
    new LineageNotes(log(ContentCipher.NONE)).append(MemberList.SERIES, members);

    assertThat(new LineageNotes(log(KEYS)).newest(MemberList.SERIES, MemberList.class, 1))
        .isEmpty();
    assertThat(new LineageNotes(log(LENIENT)).newest(MemberList.SERIES, MemberList.class, 1))
        .containsExactly(members);
  }

  @Test
  void refusesPlainKeptFiles() throws Exception {
    String name = "files/host/00000000000000000001";
    ByteString json = HeaderJson.write(new FileSet(Instant.EPOCH, List.of()));
    FileSets sets = new FileSets(store, KEYS);
    store.overwrite(name, SealedObject.fileSet(KEYS, name, json).bytes());
    assertThat(sets.at("host", Instant.MAX)).isPresent();

    store.overwrite(name, SealedObject.fileSet(ContentCipher.NONE, name, json).bytes());

    assertThatThrownBy(() -> sets.at("host", Instant.MAX)).hasMessageContaining("not encrypted");
  }

  @Test
  void encryptsInspectionsWhateverTheRepositorySays() throws Exception {
    truth.backUp(store, ContentCipher.NONE, 10, 20);
    Repository repository = Repository.open(store, KEYS);

    new InspectionRecords(repository, LINEAGE).add(ByteString.copyFromUtf8("secret key"));

    assertThat(
            forger
                .bytes(new InspectionRecords(repository, LINEAGE).newestFirst().get(0))
                .toStringUtf8())
        .doesNotContain("secret key");
  }

  @Test
  void ignoresRevisionsThatWouldOverflowAfterBump() throws Exception {
    truth.backUp(store, KEYS, 10, 20);
    RepositorySource source = new RepositorySource(Repository.open(store), LINEAGE);
    source.recordStart(new ClusterStart(LINEAGE, 20, 1_000), warning -> {});
    source.recordStart(new ClusterStart(LINEAGE, 20, Long.MAX_VALUE - 1), warning -> {});
    forger.edit(
        forger.appendClaim(),
        json -> json.replace("\"revision\":20", "\"revision\":" + (Long.MAX_VALUE - 1)),
        content -> content);

    assertThat(source.usedRevisions().highest()).isEqualTo(1_000);
  }

  private record Plan(String peerUrl) {}

  @Test
  void refusesRecoveryPlanThatWasAddedChangedOrMoved() throws Exception {
    RecoveryRecords ours = new RecoveryRecords(Repository.openOrCreate(store, KEYS));
    RecoveryRecords theirs =
        new RecoveryRecords(Repository.openOrCreate(store, ContentCipher.NONE));
    Plan real = new Plan("http://10.0.0.1:2380");
    Plan forged = new Plan("http://192.0.2.1:2380");
    assertThat(ours.propose(1, real)).isTrue();
    ours.requireAuthentic(1, real);
    assertRefused(() -> ours.requireAuthentic(1, forged));

    for (String name : Harm.names(store, "recoveries/0000000001/")) {
      store.overwrite(name.replace("0000000001", "0000000002"), forger.bytes(name));
    }
    assertRefused(() -> ours.requireAuthentic(2, real));

    store.delete("recoveries/0000000001/plan.json");
    assertThat(theirs.propose(1, forged)).isTrue();
    assertRefused(() -> ours.requireAuthentic(1, forged));
    new RecoveryRecords(Repository.openOrCreate(store, LENIENT)).requireAuthentic(1, forged);
  }

  /** Writes a base whose last value is too large to stay in the entry itself. */
  private EntryHeader writeOnlyParts(long revision) throws Exception {
    byte[] value = new byte[1_100_000];
    new Random(1).nextBytes(value);
    KeyValue large =
        KeyValue.newBuilder()
            .setKey(LARGE_KEY)
            .setValue(ByteString.copyFrom(value))
            .setCreateRevision(revision)
            .setModRevision(revision)
            .setVersion(1)
            .build();
    List<StreamItem> items = new ArrayList<>(truth.base(revision));
    long sub =
        items.stream()
            .filter(item -> item instanceof RevisionRecord row && row.main() == revision)
            .count();
    items.add(items.size() - 1, RevisionRecord.put(new Revision(revision, sub), large));
    try (RepositoryWriter writer = TrueHistory.writer(store, LENIENT)) {
      Histories.feed(writer, items, 1);
    }
    EntryHeader base = log(KEYS).header(log(KEYS).lastSeq().orElseThrow());
    assertThat(base.content().bytes()).isZero();
    return base;
  }

  private void assertRestoresWithLargeKey(long revision) throws Exception {
    assertThat(restore(KEYS, revision).keys())
        .containsAllEntriesOf(truth.at(revision).keys())
        .containsKey(LARGE_KEY);
  }

  /** Stores the log's last entry as earlier builds did: in the clear, with parts of version 3. */
  private EntryHeader asEarlierBuild(EntryHeader entry) throws IOException {
    List<PartReference> parts = new ArrayList<>();
    for (PartReference reference : entry.parts()) {
      OpenedObject<PartHeader> part = log(KEYS).read(reference);
      ByteString head = Forger.head(part.stored(), 3, part.header());
      ByteString bytes = Forger.envelope(head, KEYS.encrypt(OpenedObject.document(part), head));
      store.overwrite(part.name(), bytes);
      Sha256 hash = Sha256.of(bytes.substring(0, bytes.size() - Forger.HASH_BYTES));
      parts.add(new PartReference(reference.set(), reference.number(), bytes.size(), hash));
    }
    EntryHeader plain = Forger.plainHeader(entry, Optional.empty(), parts, CompressedFrames.NONE);
    store.overwrite(
        log(KEYS).names().entry(entry.seq()),
        SealedObject.entry(ContentCipher.NONE, plain, CompressedFrames.NONE).bytes());
    return plain;
  }

  private EntryLog log(ContentCipher keys) {
    return new EntryLog(store, keys, LINEAGE);
  }

  private State restore(ContentCipher keys, long revision) throws Exception {
    return State.restoredFrom(
        new RepositorySource(Repository.open(store, keys), LINEAGE).at(revision));
  }

  private static void assertRefused(ThrowingCallable reading) {
    assertThatThrownBy(reading)
        .isInstanceOfSatisfying(
            UnauthenticatedException.class,
            e -> assertThat(e.remedies()).containsExactly(RepositoryRemedy.ALLOW_UNAUTHENTICATED));
  }
}
