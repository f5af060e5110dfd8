package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.TinkJsonProtoKeysetFormat;
import com.google.crypto.tink.streamingaead.PredefinedStreamingAeadParameters;
import com.google.crypto.tink.streamingaead.StreamingAeadConfig;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.TrueHistory.State;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.contents.BackupState;
import io.lodestone.repository.copy.LineageCopier;
import io.lodestone.repository.copy.RepositoryCopySettings;
import io.lodestone.repository.follow.LogFeed;
import io.lodestone.repository.follow.LogStep;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.lineage.OriginFinder;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.maintenance.SynthesizeBase;
import io.lodestone.repository.notes.LineageNotes;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Changes, adds, swaps and removes the objects of an encrypted repository without its keyset. Every
 * reader must then refuse, or give a state that the cluster really had. {@code
 * -Dlodestone.forgery.seeds=N} runs more seeds.
 */
@NullMarked
@Tag("slow")
@Tag("ci")
final class ForgeryTest {
  private static final Keyset KEYS = withSmallSegments();
  private static final Lineage LINEAGE = Histories.LINEAGE;
  private static final LineageObjectNames NAMES = new LineageObjectNames(LINEAGE.toString());
  private static final long NEWEST = 90;
  private static final Pattern NUMBER = Pattern.compile("(?<=\":)\\d{1,9}(?=[,}])");
  private static final MemberList MEMBERS = members("http://10.0.0.1:2380");

  @TempDir Path folder;

  private enum Forgery {
    REMOVE,
    SWAP,
    REPEAT,
    CHANGE_CONTENT,
    CHANGE_NUMBER,
    NAME_OLDER_BASE,
    REPLACE_VALUES,
    COVER_WITH_SPAN,
    DROP_PARTS,
    EXPIRE,
    APPEND_SEGMENT,
    APPEND_CHANGED_CLAIM,
    CLEAR_KEY_INDEXES,
    ADD_NOTE
  }

  private enum Reader {
    RESTORE,
    RESTORE_REVISION,
    RESTORE_TIME,
    EXPORT,
    GET,
    HISTORY,
    FOLLOW,
    MEMBERS,
    COPY,
    COMPACT,
    SYNTHESIZE,
    CONTINUE
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("lodestone.forgery.seeds", 4));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void refusesOrReadsTrueState(long seed) throws Exception {
    Backup backup = new Backup(seed);
    for (Reader reader : Reader.values()) {
      new Trial(backup, KEYS).read(reader);
    }
    for (Forgery forgery : Forgery.values()) {
      for (int more = 0; more < 3; more++) {
        Trial trial = new Trial(backup, KEYS);
        trial.forge(forgery);
        for (int i = 0; i < more; i++) {
          trial.forge(backup.any(List.of(Forgery.values())));
        }
        for (Reader reader : Reader.values()) {
          assertThat(trial.deception(reader))
              .as("seed %d, %s after %s", seed, reader, trial.forgeries)
              .isEmpty();
        }
      }
    }
  }

  /** Shows that the forgeries are good enough, and that each reader's check can fail. */
  @Test
  void deceivesEveryReaderThatAllowsUnauthenticatedBackups() throws Exception {
    Backup backup = new Backup(0);
    Set<Reader> undeceived = EnumSet.allOf(Reader.class);
    for (int round = 0; round < 40 && !undeceived.isEmpty(); round++) {
      Trial trial = new Trial(backup, KEYS.allowingUnauthenticated());
      trial.forge(Forgery.ADD_NOTE);
      trial.forge(round % 2 == 0 ? Forgery.COVER_WITH_SPAN : Forgery.APPEND_SEGMENT);
      for (Reader reader : EnumSet.copyOf(undeceived)) {
        trial.deception(reader).ifPresent(found -> undeceived.remove(reader));
      }
    }
    assertThat(undeceived).isEmpty();
  }

  /** The usual keys allocate a megabyte for every object, which would take most of the time. */
  private static Keyset withSmallSegments() {
    try {
      StreamingAeadConfig.register();
      KeysetHandle keys =
          KeysetHandle.generateNew(PredefinedStreamingAeadParameters.AES256_GCM_HKDF_4KB);
      return Keyset.parse(
          TinkJsonProtoKeysetFormat.serializeKeyset(keys, InsecureSecretKeyAccess.get()), "memory");
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  private static MemberList members(String peerUrl) {
    return new MemberList(
        Instant.EPOCH, List.of(new MemberList.Entry("1", "m", List.of(peerUrl), List.of(), false)));
  }

  /** A repository with every kind of object. With an odd seed, it begins in the clear. */
  private static final class Backup {
    final ObjectStore store = new MemoryObjectStore();
    final TrueHistory truth;
    final Random random;
    final EntryLog log;

    Backup(long seed) throws Exception {
      truth = new TrueHistory(seed);
      random = new Random(seed);
      truth.backUp(store, seed % 2 == 0 ? KEYS : ContentCipher.NONE, 10, 19);
      truth.continueBackup(store, KEYS.allowingUnauthenticated(), 0, 30);
      truth.backUp(store, KEYS, 60, 75); // after a gap, if the cluster has compacted
      Repository repository = Repository.open(store, KEYS);
      if (seed % 4 < 2) {
        LogCompactor.compact(repository, LINEAGE, levels(60), Histories.SMALL_PARTS);
      }
      truth.backUp(store, KEYS, 75, 81);
      truth.continueBackup(store, KEYS, 0, NEWEST);
      new RepositorySource(repository, LINEAGE).notes().append(MemberList.SERIES, MEMBERS);
      new Marks(repository.log(LINEAGE)).add(65, Clock.systemUTC());
      OriginFinder.record(repository, LINEAGE, "host");
      new Successions(repository).recordRestore(LINEAGE, 65, Clock.systemUTC());
      VerifyReport unused = RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE);
      log = new EntryLog(store, KEYS, LINEAGE);
    }

    <T> T any(List<T> all) {
      return all.get(random.nextInt(all.size()));
    }

    /** An object of any kind; a kind with few objects is as likely as one with many. */
    String anyObject(Predicate<String> wanted) throws IOException {
      Map<String, List<String>> byKind = new TreeMap<>();
      for (String name : Iterables.filter(Harm.names(store, ""), wanted::test)) {
        byKind.computeIfAbsent(kindOf(name), kind -> new ArrayList<>()).add(name);
      }
      return any(any(List.copyOf(byKind.values())));
    }

    private static String kindOf(String name) {
      return NAMES.isKeyIndex(name)
          ? "keys"
          : name.replace(NAMES.root(), "").replaceFirst("/.*", "");
    }

    EntryHeader anyEntry(Predicate<EntryHeader> wanted) throws IOException {
      List<EntryHeader> all = new ArrayList<>();
      for (long seq = 1; seq <= log.lastSeq().orElseThrow(); seq++) {
        all.add(log.header(seq));
      }
      return any(all.stream().filter(wanted).toList());
    }

    long anyRevision() {
      return random.nextInt(4) == 0 ? 10 + random.nextInt(21) : 60 + random.nextInt(31);
    }
  }

  private static CompactionLevels levels(long windowMillis) {
    return new CompactionLevels(List.of(Duration.ofMillis(windowMillis)), 1L << 30);
  }

  /** One copy of the repository, its forgeries and its readers. */
  private final class Trial {
    final List<String> forgeries = new ArrayList<>();
    private final Backup backup;
    private final TrueHistory truth;
    private final Random random;
    private final ContentCipher keys;
    private final ObjectStore store;
    private final Forger forger;
    private final List<String> warnings = new ArrayList<>();

    Trial(Backup backup, ContentCipher keys) throws IOException {
      this.backup = backup;
      this.truth = backup.truth;
      this.random = backup.random;
      this.keys = keys;
      this.store = Histories.copyOf(backup.store);
      this.forger = new Forger(store);
    }

    void forge(Forgery forgery) throws IOException {
      try {
        forgeries.add(forgery + " " + apply(forgery));
      } catch (LodestoneException e) {
        // Only an earlier forgery can have destroyed the object that this one needs.
        assertThat(forgeries).as(e.getMessage()).isNotEmpty();
      }
    }

    /** Returns what was forged. */
    private String apply(Forgery forgery) throws IOException {
      String name = backup.anyObject(any -> true);
      String sealed = backup.anyObject(this::isSealed);
      long segment = backup.anyEntry(entry -> entry.kind() == Kind.SEGMENT).seq();
      switch (forgery) {
        case REMOVE -> store.delete(name);
        case SWAP, REPEAT -> {
          String other =
              backup.anyObject(
                  one -> Backup.kindOf(one).equals(Backup.kindOf(name)) || isSealed(one));
          ByteString bytes = forger.bytes(name);
          store.overwrite(name, forger.bytes(other));
          store.overwrite(other, forgery == Forgery.SWAP ? bytes : forger.bytes(other));
          return name + " " + other;
        }
        case CHANGE_CONTENT -> {
          forger.edit(sealed, header -> header, this::withChangedByte);
          return sealed;
        }
        case CHANGE_NUMBER -> {
          if (isSealed(name)) {
            forger.edit(name, this::withChangedNumber, content -> content);
          } else {
            String json = withChangedNumber(forger.bytes(name).toStringUtf8());
            store.overwrite(name, ByteString.copyFromUtf8(json));
          }
        }
        case NAME_OLDER_BASE -> {
          String entry = NAMES.entry(backup.anyEntry(one -> one.span().isEmpty()).seq());
          entry = random.nextBoolean() ? entry : forger.appendClaim();
          forger.edit(
              entry, json -> json.replaceFirst("\"baseSeq\":\\d+", "\"baseSeq\":2"), same -> same);
          return entry;
        }
        case REPLACE_VALUES -> {
          long seq = backup.anyEntry(entry -> entry.kind() != Kind.CLAIM).seq();
          forger.replaceValues(backup.log, seq);
          return "entry " + seq;
        }
        case COVER_WITH_SPAN -> {
          forger.coverWithSpan(backup.log, segment);
          return "entry " + segment;
        }
        case DROP_PARTS -> {
          EntryHeader entry = backup.anyEntry(one -> one.kind() != Kind.CLAIM);
          int count = random.nextInt(entry.parts().size() + 1);
          forger.keepParts(entry, count);
          return "entry " + entry.seq() + " to " + count;
        }
        case EXPIRE -> {
          long first = segment - random.nextInt(2);
          forger.expire(first, segment);
          return "entries " + first + " to " + segment;
        }
        case APPEND_SEGMENT -> {
          return forger.appendSegment();
        }
        case APPEND_CHANGED_CLAIM -> {
          String claim = forger.appendClaim();
          forger.edit(claim, this::withChangedNumber, content -> content);
          return claim;
        }
        case CLEAR_KEY_INDEXES -> {
          forger.clearKeyIndexes();
          return "";
        }
        case ADD_NOTE -> {
          new LineageNotes(new EntryLog(store, ContentCipher.NONE, LINEAGE))
              .append(MemberList.SERIES, members("http://192.0.2.1:2380"));
          return "";
        }
      }
      return name;
    }

    private boolean isSealed(String name) {
      return Set.of("log", "spans", "parts", "keys", "notes").contains(Backup.kindOf(name));
    }

    private ByteString withChangedByte(ByteString content) {
      byte[] bytes = content.isEmpty() ? new byte[1] : content.toByteArray();
      bytes[random.nextInt(bytes.length)] ^= 1;
      return ByteString.copyFrom(bytes);
    }

    private String withChangedNumber(String json) {
      List<MatchResult> numbers = NUMBER.matcher(json).results().toList();
      if (numbers.isEmpty()) {
        return "{}";
      }
      MatchResult one = backup.any(numbers);
      long changed = Long.parseLong(one.group()) + backup.any(List.of(-9, -3, -1, 1, 3, 9));
      return json.substring(0, one.start()) + Math.max(changed, 0) + json.substring(one.end());
    }

    /** What the reader got wrong; empty if it was right, or refused with a hint. */
    Optional<String> deception(Reader reader) throws Exception {
      try {
        read(reader);
        return Optional.empty();
      } catch (LodestoneException e) {
        assertThat(e.hint()).isNotEmpty();
        return Optional.empty();
      } catch (AssertionError e) {
        return Optional.of(Ascii.truncate(e.toString(), 400, "..."));
      }
    }

    void read(Reader reader) throws Exception {
      ObjectStore own = Histories.copyOf(store);
      Repository repository = open(own);
      BackupContents contents = new BackupContents(repository, LINEAGE, folder);
      RepositorySource source = new RepositorySource(repository, LINEAGE);
      long revision = backup.anyRevision();
      switch (reader) {
        case RESTORE -> restoreNewest(source);
        case RESTORE_REVISION -> restore(source, revision);
        case RESTORE_TIME -> assertHad(State.restoredFrom(source.at(truth.timeOf(revision))));
        case EXPORT -> {
          Map<ByteString, RevisionRecord> rows = new HashMap<>();
          contents.rows(KeyRange.all(), revision, row -> rows.put(row.key(), row));
          assertHadKeys(rows, revision);
        }
        case GET -> get(contents.at(revision));
        case HISTORY -> {
          for (int i = 0; i < 5; i++) {
            contents.history(
                key(i),
                0,
                Long.MAX_VALUE,
                (version, row) -> assertThat(truth.rows()).contains(row));
          }
        }
        case FOLLOW -> follow(new LogFeed(repository, LINEAGE), revision);
        case MEMBERS ->
            assertThat(source.notes().newest(MemberList.SERIES, MemberList.class, 1))
                .isSubsetOf(MEMBERS);
        case COPY -> {
          Repository copy = Repository.openOrCreate(new MemoryObjectStore(), keys);
          LineageCopier.copy(
              repository,
              copy,
              LINEAGE,
              new RepositoryCopySettings(Histories.HOLDER, 1, Histories.SMALL_PARTS, bytes -> {}));
          restoreBoth(new RepositorySource(copy.warningTo(warnings::add), LINEAGE), revision);
        }
        case COMPACT -> {
          LogCompactor.compact(repository, LINEAGE, levels(60), Histories.SMALL_PARTS);
          restoreBoth(source, revision);
        }
        case SYNTHESIZE -> {
          boolean unused =
              SynthesizeBase.build(
                  repository, LINEAGE, Histories.HOLDER, Histories.SMALL_PARTS, folder);
          restoreBoth(source, revision);
        }
        case CONTINUE -> {
          Lineage written = truth.continueBackup(own, keys, 95, TrueHistory.LAST_REVISION);
          restoreNewest(new RepositorySource(repository, written));
          restoreBoth(source, revision);
        }
      }
    }

    private Repository open(ObjectStore own) throws IOException {
      warnings.clear();
      return Repository.open(own, keys).warningTo(warnings::add);
    }

    private void restoreBoth(RepositorySource source, long revision) throws Exception {
      restore(source, revision);
      restoreNewest(source);
    }

    /** A way around damage says that leases may differ. */
    private void restoreNewest(RepositorySource source) throws Exception {
      State state = State.restoredFrom(source);
      assertHad(state);
      if (warnings.isEmpty()) {
        assertThat(state.leases()).isEqualTo(truth.at(state.revision()).leases());
      }
    }

    private void restore(RepositorySource source, long revision) throws Exception {
      State state = State.restoredFrom(source.at(revision));
      assertHad(state);
      assertThat(state.revision()).isEqualTo(revision);
    }

    private void assertHad(State state) {
      assertHadKeys(state.keys(), state.revision());
    }

    private void assertHadKeys(Map<ByteString, RevisionRecord> rows, long revision) {
      assertThat(rows.equals(truth.at(revision).keys())).as("the keys at " + revision).isTrue();
    }

    private void get(BackupState state) throws IOException {
      Map<ByteString, RevisionRecord> rows = new HashMap<>();
      for (int i = 0; i < 40; i++) {
        state.get(key(i)).ifPresent(row -> rows.put(row.key(), row));
      }
      assertHadKeys(rows, state.revision());
    }

    private void follow(LogFeed opened, long from) throws IOException {
      List<StreamItem> items = new ArrayList<>(truth.base(from));
      try (LogFeed feed = opened) {
        feed.seek(from);
        for (Optional<LogStep> step = feed.next();
            step.isPresent() && step.get().kind() != LogStep.Kind.GAP;
            step = feed.next()) {
          items.addAll(step.get().items());
          if (step.get().kind() != LogStep.Kind.PART) {
            assertHadKeys(State.after(items).keys(), step.get().revision());
          }
        }
      }
    }
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("key-" + number);
  }
}
