package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Resources;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.contents.KeyChange;
import io.lodestone.repository.contents.KeyVersion;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.IndexedBlock;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.SortedIndex;
import io.lodestone.repository.format.SortedIndexWriter;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.objects.CountingStore;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport.Progress;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches that skip entries and frames give the answers of a plain model. */
@NullMarked
@Tag("slow")
@Tag("ci")
final class IndexedSearchTest {
  private static final LineageObjectNames NAMES =
      new LineageObjectNames(Histories.LINEAGE.toString());
  private static final CompactionLevels LEVELS =
      new CompactionLevels(List.of(Duration.ofSeconds(100)), 1L << 30);
  private static final WriterSettings SETTINGS = SearchedHistory.settings(1 << 20, 4 << 10);
  private static final Keyset KEYSET = Keyset.generate();
  private static final int KEYS = 3_000;
  private static final SearchedHistory HISTORY = new SearchedHistory(5, KEYS, 2_800);

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"1,false", "2,true"})
  void answersAsTheModelBeforeAndAfterMerging(long seed, boolean encrypted) throws Exception {
    SearchedHistory history = new SearchedHistory(seed, KEYS, 2_800);
    ContentCipher cipher = encrypted ? KEYSET : ContentCipher.NONE;
    ObjectStore store = history.store(cipher, SETTINGS);
    assertThat(indexes(store)).filteredOn(name -> name.contains("keys-log")).hasSize(4);
    checkAnswers(history, Repository.open(store, cipher), new Random(seed), 20);
    assertThat(RepositoryVerifier.verify(Repository.open(store, cipher), Progress.NONE).problems())
        .isEmpty();

    LogCompactor.compact(Repository.open(store, cipher), Histories.LINEAGE, LEVELS, SETTINGS);
    checkAnswers(history, Repository.open(store, cipher), new Random(-seed), 20);
    assertThat(RepositoryVerifier.verify(Repository.open(store, cipher), Progress.NONE).problems())
        .isEmpty();
  }

  /** Each has a history of 300 keys in parts of 1,500 bytes, and the keyset if it is encrypted. */
  @ParameterizedTest
  @ValueSource(strings = {"index-filters", "index-filters-encrypted", "index-sorted-encrypted"})
  void usesStoredIndexes(String name) throws Exception {
    ObjectStore store = new MemoryObjectStore();
    ContentCipher cipher = ContentCipher.NONE;
    try (ZipInputStream zip =
        new ZipInputStream(Resources.getResource("stored/" + name + ".zip").openStream())) {
      for (ZipEntry file = zip.getNextEntry(); file != null; file = zip.getNextEntry()) {
        ByteString bytes = ByteString.copyFrom(zip.readAllBytes());
        if (file.getName().equals("keys.json")) {
          cipher = Keyset.parse(bytes.toStringUtf8(), name);
        } else {
          store.create(file.getName(), bytes);
        }
      }
    }
    SearchedHistory history = new SearchedHistory(9, 300, 660, 10);
    checkAnswers(history, Repository.open(store, cipher), new Random(9), 20);
    assertThat(RepositoryVerifier.verify(Repository.open(store, cipher), Progress.NONE).problems())
        .isEmpty();

    CountingStore counted = new CountingStore(store);
    assertThat(contents(counted, cipher).get(SearchedHistory.key(301), history.baseRevision()))
        .isEmpty();
    assertThat(counted.takeReads())
        .filteredOn(read -> read.startsWith(NAMES.parts()))
        .isNotEmpty()
        .allMatch(NAMES::isKeyIndex);
  }

  private static Map<ByteString, RevisionRecord> streamed(
      Repository repository, KeyRange range, long at) throws Exception {
    Map<ByteString, RevisionRecord> state = new HashMap<>();
    try (RevisionStream stream =
        new RepositorySource(repository, Histories.LINEAGE).at(at).openKeys(List.of(range))) {
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        if (item instanceof RevisionRecord row) {
          state.put(row.key(), row);
        } else if (item instanceof Complete mark) {
          assertThat(mark).isEqualTo(new Complete(at, timeOf(repository, at)));
        }
      }
    }
    state.values().removeIf(RevisionRecord::tombstone);
    return state;
  }

  private static Instant timeOf(Repository repository, long revision) throws Exception {
    RecoveryPointIndex index = new RepositorySource(repository, Histories.LINEAGE).recoveryPoints();
    return revision == index.newestRevision()
        ? index.newest().orElseThrow().end().at()
        : index.timeOf(revision).orElseThrow();
  }

  private void checkAnswers(
      SearchedHistory history, Repository repository, Random random, int rounds) throws Exception {
    BackupContents contents = new BackupContents(repository, Histories.LINEAGE, folder);
    for (int round = 0; round < rounds; round++) {
      long at = random.nextLong(2, history.lastRevision() + 1);
      int number = List.of(random.nextInt(history.keys()), 1, 73, 84).get(round % 4);
      ByteString key = SearchedHistory.key(number);
      KeyRange range =
          round % 5 == 4
              ? KeyRange.prefix(key.substring(0, key.size() - 1))
              : KeyRange.prefix(SearchedHistory.folder(number / SearchedHistory.KEYS_PER_FOLDER));
      Map<ByteString, RevisionRecord> state = history.state(range, at);

      assertThat(contents.get(key, at))
          .as("%s at %d", key, at)
          .isEqualTo(Optional.ofNullable(history.state(KeyRange.single(key), at).get(key)));
      List<KeyValue> sorted = new ArrayList<>();
      contents.sorted(range, at, sorted::add);
      assertThat(sorted).isEqualTo(state.values().stream().map(RevisionRecord::keyValue).toList());
      assertThat(streamed(repository, range, at)).isEqualTo(state);
      List<RevisionRecord> rows = new ArrayList<>();
      contents.rows(range, at, rows::add);
      assertThat(rows).containsExactlyInAnyOrderElementsOf(state.values());
      List<KeyValue> versions = new ArrayList<>();
      contents.history(range, at / 2, at, (version, row) -> versions.add(row));
      assertThat(versions)
          .isEqualTo(
              history.rows(range, at / 2, at).stream().map(RevisionRecord::keyValue).toList());
      checkDiff(history, contents, KeyRange.all(), Math.max(2, at - random.nextInt(30)), at);
      checkDiff(history, contents, range, random.nextLong(2, history.lastRevision() + 1), at);
    }
  }

  private static void checkDiff(
      SearchedHistory history, BackupContents contents, KeyRange range, long from, long to)
      throws Exception {
    Map<ByteString, RevisionRecord> before = history.state(range, from);
    Map<ByteString, RevisionRecord> after = history.state(range, to);
    Set<ByteString> keys = new TreeSet<>(SpillingMap.ORDER);
    keys.addAll(before.keySet());
    keys.addAll(after.keySet());
    List<KeyChange> changes = new ArrayList<>();
    contents.diff(range, from, to, changes::add);
    assertThat(changes)
        .as("from %d to %d", from, to)
        .isEqualTo(
            keys.stream()
                .map(key -> new KeyChange(key, version(before, key), version(after, key)))
                .filter(change -> !change.before().equals(change.after()))
                .toList());
  }

  private static Optional<KeyVersion> version(
      Map<ByteString, RevisionRecord> state, ByteString key) {
    return Optional.ofNullable(state.get(key)).map(row -> KeyVersion.of(row, Optional.empty()));
  }

  @Test
  void readsEachPartOnceForDiffOfMoreKeysThanItLooksUp() throws Exception {
    SearchedHistory history = new SearchedHistory(3, 20_000, 30_000);
    CountingStore store =
        new CountingStore(history.store(ContentCipher.NONE, WriterSettings.DEFAULT));
    long stored = 0;
    for (String name : Harm.names(store, NAMES.root())) {
      stored += store.size(name).orElseThrow();
    }
    store.takeBytes();

    checkDiff(
        history,
        contents(store, ContentCipher.NONE),
        KeyRange.all(),
        history.baseRevision(),
        history.lastRevision());

    assertThat(store.takeBytes()).isBetween(stored / 2, stored + stored / 10);
    assertThat(store.takeReads())
        .filteredOn(name -> name.startsWith(NAMES.parts()) && !NAMES.isKeyIndex(name))
        .doesNotHaveDuplicates();
  }

  /** The times of skipped blocks tell whether a later revision was captured late. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reportsTheSameTimesAsWithoutIndexes(boolean merged) throws Exception {
    ObjectStore store = HISTORY.store(ContentCipher.NONE, SETTINGS);
    if (merged) {
      LogCompactor.compact(Repository.open(store), Histories.LINEAGE, LEVELS, SETTINGS);
    }
    ObjectStore bare = Histories.copyOf(store);
    for (String name : indexes(bare)) {
      bare.delete(name);
    }
    List<KeyVersion> expected = new ArrayList<>();
    contents(bare, ContentCipher.NONE)
        .history(KeyRange.all(), 0, Long.MAX_VALUE, (version, row) -> expected.add(version));
    List<KeyVersion> found = new ArrayList<>();
    for (int number = 10; number < 300; number++) {
      ByteString key = SearchedHistory.key(number);
      List<KeyVersion> versions = new ArrayList<>();
      contents(store, ContentCipher.NONE).history(key, versions::add);
      assertThat(versions)
          .isEqualTo(expected.stream().filter(one -> one.key().equals(key)).toList());
      found.addAll(versions);
    }
    assertThat(found)
        .anyMatch(KeyVersion::capturedLate)
        .anyMatch(one -> one.at().isPresent() && !one.capturedLate());
  }

  @Test
  void hidesKeysInEncryptedIndexes() throws Exception {
    ObjectStore store = HISTORY.store(KEYSET, SETTINGS);
    for (String name : indexes(store)) {
      assertThat(bytes(store, name).toString(StandardCharsets.ISO_8859_1))
          .contains("\"encryption\"")
          .doesNotContain("secret-");
    }
  }

  private enum Forgery {
    PLAIN,
    OTHER_KEY,
    UNKNOWN_KEY,
    SWAPPED,
    FLIPPED_BIT,
    TRUNCATED
  }

  @Test
  void ignoresForgedIndexes() throws Exception {
    ObjectStore honest = HISTORY.store(KEYSET, SETTINGS);
    List<String> names = indexes(honest);
    for (Forgery forgery : Forgery.values()) {
      ObjectStore store = Histories.copyOf(honest);
      for (String name : names) {
        ByteString bytes = bytes(honest, name);
        store.overwrite(
            name,
            switch (forgery) {
              case PLAIN -> withoutKeys(honest, name, ContentCipher.NONE);
              case OTHER_KEY -> withoutKeys(honest, name, sameIdAs(KEYSET));
              case UNKNOWN_KEY -> withoutKeys(honest, name, Keyset.generate());
              case SWAPPED -> bytes(honest, names.get((names.indexOf(name) + 1) % names.size()));
              case FLIPPED_BIT -> flipped(bytes, bytes.size() - 100);
              case TRUNCATED -> bytes.substring(0, bytes.size() - 100);
            });
      }
      checkAnswers(
          HISTORY, Repository.open(store, KEYSET), new Random(forgery.name().hashCode()), 3);
    }
  }

  @Test
  void namesIndexThatLacksKeysInVerification() throws Exception {
    ObjectStore store = HISTORY.store(KEYSET, SETTINGS);
    List<String> names = indexes(store);
    for (String name : names) {
      store.overwrite(name, withoutKeys(store, name, KEYSET));
    }
    assertThat(RepositoryVerifier.verify(Repository.open(store, KEYSET), Progress.NONE).problems())
        .extracting(Damage::object)
        .containsAll(names);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void neverReturnsRowOfDamagedFrame(boolean encrypted) throws Exception {
    ContentCipher cipher = encrypted ? KEYSET : ContentCipher.NONE;
    ObjectStore store = HISTORY.store(cipher, SETTINGS);
    String part = Harm.names(store, NAMES.parts() + "00000000000000000002-").get(0);
    ByteString bytes = bytes(store, part);
    for (int at = 500; at < bytes.size(); at += 1000) {
      bytes = flipped(bytes, at);
    }
    store.overwrite(part, bytes);
    RevisionRecord row = HISTORY.rows(KeyRange.all(), 20, 21).get(0);

    assertThatThrownBy(() -> contents(store, cipher).get(row.key(), 21)).hasMessageContaining(part);
  }

  /** Returns an index with the right places, links and times, in which each record has one key. */
  private static ByteString withoutKeys(ObjectStore store, String name, ContentCipher cipher)
      throws Exception {
    SortedIndexWriter forged = new SortedIndexWriter();
    SortedIndex real =
        SortedIndex.open(OpenedObject.sortedIndex(name, bytes(store, name).newInput(), KEYSET));
    for (IndexedBlock block : real.blocks()) {
      SortedIndexWriter.Block content = new SortedIndexWriter.Block();
      for (int i = 0; i < block.records(); i++) {
        long revision = i == 0 ? block.firstRevision() : block.lastRevision();
        content.add(RevisionRecord.delete(new Revision(revision, i), ByteString.copyFromUtf8("a")));
      }
      block.marks().forEach(content::add);
      forged.add(block.place(), content);
    }
    return forged.seal(cipher, name).bytes();
  }

  private static Keyset sameIdAs(Keyset keyset) {
    Keyset other = Keyset.generate();
    return Keyset.parse(
        other.toJson().replace(other.keyIds().get(0).toString(), keyset.keyIds().get(0).toString()),
        "the forger's keyset");
  }

  private static ByteString flipped(ByteString bytes, int at) {
    byte[] changed = bytes.toByteArray();
    changed[at] ^= 1;
    return ByteString.copyFrom(changed);
  }

  private static List<String> indexes(ObjectStore store) throws Exception {
    List<String> names =
        Harm.names(store, NAMES.parts()).stream().filter(NAMES::isKeyIndex).toList();
    assertThat(names).hasSizeGreaterThan(1);
    return names;
  }

  private static ByteString bytes(ObjectStore store, String name) throws Exception {
    try (InputStream in = store.read(name, 0, Integer.MAX_VALUE)) {
      return ByteString.readFrom(in);
    }
  }

  private BackupContents contents(ObjectStore store, ContentCipher cipher) throws Exception {
    return new BackupContents(Repository.open(store, cipher), Histories.LINEAGE, folder);
  }
}
