package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.Consent;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.copy.LineageCopier;
import io.lodestone.repository.copy.RepositoryCopySettings;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.FrameReader;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.lineage.OriginFinder;
import io.lodestone.repository.maintenance.CompactBackup;
import io.lodestone.repository.notes.SecondRepositories;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.remedy.IntactRevisionRemedy;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.CompactionReport;
import io.lodestone.repository.retention.Expiry;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Damages each object of a repository with two bases and a log in turn, and compares the revisions
 * that can be restored with those for which the intact objects suffice.
 */
@Tag("slow")
final class DamageSweepTest {

  private static final Lineage LINEAGE = Histories.LINEAGE;
  private static final LineageObjectNames NAMES = new LineageObjectNames(LINEAGE.toString());
  private static final long FIRST_BASE = 9;
  private static final long BEFORE_SECOND_BASE = 18;
  private static final long SECOND_COMPACTED = 15;

  private final SimulatedCluster cluster =
      new SimulatedCluster(Histories.CLUSTER, 1, Instant.parse("2026-01-01T00:00:00Z"));
  private final MemoryObjectStore intact = new MemoryObjectStore();
  private final List<String> warnings = new ArrayList<>();

  @TempDir Path folder;

  private long secondBase;
  private long newest;

  /**
   * @param unlogged the revisions that only the second base has, as when clients write meanwhile
   */
  private void write(int unlogged) throws Exception {
    cluster.write((int) FIRST_BASE - 1);
    cluster.backUp(
        intact,
        List.of(
            cluster.base(Reason.INITIAL, 5), cluster.write(1), cluster.idle(), cluster.write(7)));
    List<StreamItem> lastLogged = cluster.write(1);
    cluster.write(unlogged);
    cluster.backUp(
        intact,
        List.of(
            lastLogged,
            cluster.base(Reason.REQUESTED, SECOND_COMPACTED),
            cluster.write(2),
            cluster.idle()));
    cluster.backUp(intact, List.of(cluster.write(1), cluster.write(1)));
    secondBase = BEFORE_SECOND_BASE + unlogged;
    newest = secondBase + 4;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void exactlyThoseRevisionsAreRestoredForWhichIntactObjectsSuffice(int unlogged) throws Exception {
    write(unlogged);
    for (String name : Harm.names(intact, "")) {
      Set<Long> possible = possibleWithout(name);
      for (Harm harm : Harm.values()) {
        ObjectStore store = Histories.copyOf(intact);
        harm.apply(store, name);
        Repository repository = Repository.open(store).warningTo(warnings::add);

        assertThat(restorable(repository)).as("%s %s", name, harm).isEqualTo(possible);
        assertVerdictPromisesOnly(possible, repository, name + " " + harm);
      }
    }
  }

  /** Restores and reads every revision, and checks the state or the error. */
  private Set<Long> restorable(Repository repository) throws Exception {
    Set<Long> restorable = new TreeSet<>();
    for (long revision = 5; revision <= newest; revision++) {
      RepositorySource source =
          new RepositorySource(repository, LINEAGE).readingAhead((int) revision % 2).at(revision);
      try {
        assertThat(SimulatedCluster.restore(source)).isEqualTo(cluster.stateAt(revision));
      } catch (LodestoneException e) {
        assertNamesTheNewestOf(restorable, e);
        continue;
      }
      restorable.add(revision);
      Map<ByteString, RevisionRecord> read = new HashMap<>();
      new BackupContents(repository, LINEAGE, folder)
          .rows(KeyRange.all(), revision, row -> read.put(row.key(), row));
      assertThat(read).isEqualTo(cluster.stateAt(revision));
    }
    return restorable;
  }

  private static List<Long> advisedRevisions(LodestoneException failure) {
    return failure.remedies().stream()
        .filter(IntactRevisionRemedy.class::isInstance)
        .map(remedy -> ((IntactRevisionRemedy) remedy).revision())
        .toList();
  }

  private static void assertNamesTheNewestOf(Set<Long> earlier, LodestoneException failure) {
    if (!earlier.isEmpty()) {
      assertThat(failure).isInstanceOf(CorruptDataException.class);
      assertThat(advisedRevisions(failure)).containsExactly(Collections.max(earlier));
    }
  }

  private static void assertVerdictPromisesOnly(
      Set<Long> possible, Repository repository, String what) throws Exception {
    VerifyReport unused = RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE);
    BackupVerdict verdict = new BackupAudit(repository, LINEAGE, Clock.systemUTC()).run();
    assertThat(verdict.restorable().orElseThrow().revision()).as(what).isIn(possible);
    for (RepositoryDescription.Range range : RepositoryDescriber.restorable(repository, verdict)) {
      assertThat(LongStream.rangeClosed(range.firstRevision(), range.lastRevision()))
          .as(what)
          .isSubsetOf(possible);
    }
    if (verdict.restorable().orElseThrow().revision() < Collections.max(possible)) {
      assertThat(verdict.has(BackupVerdict.Kind.NEWEST_DAMAGED)).as(what).isTrue();
    }
  }

  /** Works out from the content of the intact objects which revisions need the damaged one. */
  private Set<Long> possibleWithout(String damaged) throws Exception {
    EntryLog log = new EntryLog(intact, ContentCipher.NONE, LINEAGE);
    Set<Long> possible = new TreeSet<>();
    boolean continuous = false;
    long standing = 0;
    for (long seq = 1; seq <= Histories.lastSeq(intact); seq++) {
      EntryHeader header = log.header(seq);
      Map<String, List<StreamItem>> objects = objects(log, seq);
      boolean entryIsIntact = !damaged.equals(NAMES.entry(seq));
      long end = header.state().revision();
      if (header.kind() == EntryHeader.Kind.BASE && !objects.containsKey(damaged)) {
        LongStream.rangeClosed(header.state().compactScheduled(), end).forEach(possible::add);
        continuous = true;
      } else if (header.kind() == EntryHeader.Kind.BASE) {
        long after = standing;
        continuous &=
            end == after
                || (entryIsIntact
                    && objects.get(damaged).stream()
                        .noneMatch(
                            item -> item instanceof RevisionRecord row && row.main() > after));
        LongStream.rangeClosed(after + 1, continuous ? end : 0).forEach(possible::add);
      } else if (continuous && end > standing) {
        continuous = entryIsIntact && addUntil(damaged, objects, possible);
      }
      standing = end;
    }
    return possible;
  }

  /** Adds the revisions that are complete before the damaged object; true if there is none. */
  private static boolean addUntil(
      String damaged, Map<String, List<StreamItem>> objects, Set<Long> possible) {
    for (Map.Entry<String, List<StreamItem>> object : objects.entrySet()) {
      if (object.getKey().equals(damaged)) {
        return false;
      }
      Iterables.filter(object.getValue(), Complete.class)
          .forEach(mark -> possible.add(mark.revision()));
    }
    return true;
  }

  /** The items of an entry by the object that holds them, in order. */
  private static Map<String, List<StreamItem>> objects(EntryLog log, long seq) throws IOException {
    List<OpenedObject<?>> opened = new ArrayList<>();
    for (PartReference part : log.header(seq).parts()) {
      opened.add(log.read(part));
    }
    opened.add(log.read(seq));
    Map<String, List<StreamItem>> objects = new LinkedHashMap<>();
    for (OpenedObject<?> object : opened) {
      try (FrameReader frames = object.frames()) {
        objects.put(
            object.name(),
            Stream.generate(frames::next)
                .takeWhile(Optional::isPresent)
                .map(Optional::get)
                .toList());
      }
    }
    return objects;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSecondRepositorySuppliesWhateverIsDamaged(boolean compacted) throws Exception {
    write(2);
    String address = folder.resolve("copy").toString();
    copy(intact, address);
    SecondRepositories.record(Repository.open(intact).log(LINEAGE), address, warning -> {});
    if (compacted) {
      cluster.backUp(
          intact, List.of(List.of(new Complete(newest, cluster.now().plusSeconds(100)))));
      assertThat(compact(intact).merged()).isPositive();
    }
    for (String name : Harm.names(intact, "")) {
      ObjectStore store = Histories.copyOf(intact);
      Harm.CUT.apply(store, name);
      try (Repository repository = Repository.open(store).warningTo(warnings::add)) {
        for (long revision : List.of(FIRST_BASE, 12L, secondBase, newest)) {
          assertThat(
                  SimulatedCluster.restore(new RepositorySource(repository, LINEAGE).at(revision)))
              .as("%s at %d", name, revision)
              .isEqualTo(cluster.stateAt(revision));
        }
      }
    }
    assertThat(warnings).anyMatch(warning -> warning.contains("from the second repository"));
  }

  private static void copy(ObjectStore from, String address) throws Exception {
    try (Repository copy = Repository.openOrCreate(ObjectStores.open(address))) {
      LineageCopier.copy(
          Repository.open(from),
          copy,
          LINEAGE,
          new RepositoryCopySettings(Histories.HOLDER, 1, Histories.SMALL_PARTS, bytes -> {}));
    }
  }

  private static CompactionReport compact(ObjectStore store) throws Exception {
    return LogCompactor.compact(
        Repository.open(store), LINEAGE, CompactionLevels.DEFAULT, Histories.SMALL_PARTS);
  }

  @Test
  void expiryDeletesNothingInFavourOfSomethingDamaged() throws Exception {
    write(0);
    RetentionPolicy newestBase = RetentionPolicy.parse("1 bases");
    for (String name : Harm.names(intact, "")) {
      for (Harm harm : Harm.values()) {
        ObjectStore store = Histories.copyOf(intact);
        harm.apply(store, name);
        Repository repository = Repository.open(store).warningTo(warnings::add);
        List<String> before = Harm.names(store, NAMES.entries());
        boolean needed = needsIt(name);

        Throwable refusal =
            catchThrowable(() -> Expiry.run(repository, LINEAGE, newestBase, Clock.systemUTC()));

        if (needed) {
          assertThat(Harm.names(store, NAMES.entries()))
              .as("%s %s", name, harm)
              .containsAll(before.subList(1, before.size()));
        } else {
          assertThat(refusal).as("%s %s", name, harm).isNull();
          assertThat(RepositoryDescriber.describe(repository, LINEAGE).bases())
              .as("%s %s", name, harm)
              .hasSize(1);
          assertThat(SimulatedCluster.restore(new RepositorySource(repository, LINEAGE)))
              .isEqualTo(cluster.stateAt(newest));
        }
      }
    }
  }

  /** Whether the usual way to the newest point leads through an object. */
  private boolean needsIt(String name) throws IOException {
    return NAMES.seqNeeding(name).orElse(0)
        >= new RepositorySource(Repository.open(intact), LINEAGE).plan().baseSeq();
  }

  @Test
  void reportsEntriesThatCompactionSkipsAsShortfall() throws Exception {
    write(0);
    cluster.backUp(intact, List.of(List.of(new Complete(newest, cluster.now().plusSeconds(100)))));
    ObjectStore damaged = Histories.copyOf(intact);
    Harm.CUT.apply(damaged, NAMES.entry(5));

    assertThat(
            new CompactBackup(Repository.open(damaged), LINEAGE, Histories.SMALL_PARTS)
                .run(Consent.NONE)
                .shortfalls())
        .singleElement()
        .asString()
        .contains("were not merged");
    assertThat(
            new CompactBackup(Repository.open(intact), LINEAGE, Histories.SMALL_PARTS)
                .run(Consent.NONE)
                .shortfalls())
        .isEmpty();
  }

  @Test
  void compactionAndCopyGoOnAfterDamageInAnOlderRange() throws Exception {
    write(0);
    cluster.backUp(intact, List.of(List.of(new Complete(newest, cluster.now().plusSeconds(100)))));
    for (Harm harm : Harm.values()) {
      ObjectStore store = Histories.copyOf(intact);
      harm.apply(store, NAMES.entry(5));
      String address = folder.resolve(harm.name()).toString();

      copy(store, address);
      assertThat(compact(store).merged()).as("%s", harm).isPositive();

      try (Repository copy = Repository.open(ObjectStores.open(address))) {
        assertThat(RepositoryVerifier.verify(copy, VerifyReport.Progress.NONE).problems())
            .isEmpty();
        assertThat(SimulatedCluster.restore(new RepositorySource(copy, LINEAGE)))
            .isEqualTo(cluster.stateAt(newest));
        assertThat(SimulatedCluster.restore(new RepositorySource(copy, LINEAGE).at(10)))
            .isEqualTo(cluster.stateAt(10));
      }
      assertThat(BackupVerdict.read(Repository.open(store), LINEAGE).problem().orElseThrow().kind())
          .isEqualTo(BackupVerdict.Kind.HISTORY_DAMAGED);
    }
  }

  @Test
  void aTimeIsFoundUnlessItLiesInADamagedEntry() throws Exception {
    write(0);
    Instant start = Instant.parse("2026-01-01T00:00:09Z");
    RepositorySource whole = new RepositorySource(Repository.open(intact), LINEAGE);
    for (String name : Harm.names(intact, NAMES.entries())) {
      ObjectStore store = Histories.copyOf(intact);
      Harm.DELETED.apply(store, name);
      int found = 0;
      for (Instant time = start; !time.isAfter(cluster.now()); time = time.plusSeconds(1)) {
        try {
          assertThat(new RepositorySource(Repository.open(store), LINEAGE).at(time).until())
              .as("%s at %s", name, time)
              .isEqualTo(whole.at(time).until());
          found++;
        } catch (LodestoneException e) {
          assertThat(e.hint())
              .containsAnyOf(
                  "can be restored is", "before the damage", "available revisions and times");
        }
      }
      assertThat(found).as(name).isGreaterThanOrEqualTo(5);
    }
  }

  @Test
  void theTimelineThatWasBegunBecauseOfDamageHasTheSameHistory() throws Exception {
    cluster.backUp(
        intact, List.of(cluster.base(Reason.INITIAL, -1), cluster.write(2), cluster.write(2)));
    Instant time = cluster.now();
    Harm.FLIPPED_AT_THE_END.apply(intact, NAMES.entry(2));
    Repository repository = Repository.open(intact).warningTo(warnings::add);
    assertThat(RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE).isIntact())
        .isFalse();
    try (RepositoryWriter writer =
        Writers.openAfter(
            repository,
            BackupVerdict.read(repository, LINEAGE).lineage(),
            BackupVerdict.read(repository, LINEAGE).damage(),
            Optional.empty(),
            Histories.HOLDER,
            TakeoverTimeout.WHEN_SILENT,
            Histories.SMALL_PARTS)) {
      cluster.write(3);
      Histories.feed(writer, cluster.base(Reason.INITIAL, -1), 1);
      assertThat(OriginFinder.record(repository, writer.lineage(), "source")).isTrue();
    }

    RepositorySource then =
        new LineageResolver(repository, Clock.systemUTC()).toRestore(RecoveryTarget.of(time));

    assertThat(then.lineage()).isEqualTo(LINEAGE);
    assertThat(SimulatedCluster.restore(then)).isEqualTo(cluster.stateAt(5));
    assertThat(warnings)
        .singleElement()
        .asString()
        .contains("is read from lineage " + LINEAGE.nextTimeline());
  }

  @Test
  void theNewestStateIsNeverReplacedByAnOlderOneSilently() throws Exception {
    write(0);
    Harm.DELETED.apply(intact, NAMES.entry(Histories.lastSeq(intact)));

    assertThatThrownBy(
            () -> SimulatedCluster.restore(new RepositorySource(Repository.open(intact), LINEAGE)))
        .isInstanceOfSatisfying(
            CorruptDataException.class,
            e ->
                assertThat(e.remedies())
                    .containsExactly(
                        new IntactRevisionRemedy(
                            intact.location(), LINEAGE.toString(), newest - 1)));
  }
}
