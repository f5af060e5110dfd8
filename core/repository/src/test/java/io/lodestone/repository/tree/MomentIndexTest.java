package io.lodestone.repository.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.tree.TreeEntry;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.contents.BackupState;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RandomHistory;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MomentIndexTest {
  private static final long CLUSTER = 0x1234;
  private static final Duration AMPLE = Duration.ofHours(1);
  private static final ByteString ALL = ByteString.EMPTY;

  @TempDir Path folder;
  private Repository repository;
  private BackupContents backup;

  /** Advances by a second whenever it is read. */
  private static final class TickingTime implements InstantSource {
    private long seconds;

    @Override
    public Instant instant() {
      return Instant.ofEpochSecond(seconds++);
    }
  }

  /** A base at revision 30, and a segment for each revision up to 60. */
  @BeforeEach
  void backUp() throws Exception {
    repository = Repository.openOrCreate(ObjectStores.open("file:" + folder.resolve("backups")));
    WriterSettings settings = new WriterSettings(1, 3_000, 1, 1, AMPLE, Clock.systemUTC());
    try (RepositoryWriter writer =
        Writers.open(
            repository,
            CLUSTER,
            new WriterIdentity("agent", "host", 1),
            TakeoverTimeout.WHEN_SILENT,
            settings)) {
      for (StreamItem item : new RandomHistory(77).stream(30, 60)) {
        writer.accept(item);
        if (item instanceof Complete) {
          writer.commit();
        }
      }
    }
    backup = new BackupContents(repository, new Lineage(CLUSTER, 1), folder);
  }

  @AfterEach
  void close() throws IOException {
    repository.close();
  }

  private MomentIndex indexAround(long revision) throws IOException {
    return new MomentIndex(
        backup.at(revision), ALL, folder, new TickingTime().withZone(ZoneOffset.UTC));
  }

  @Test
  void onePassServesEarlierMomentsAndAnotherAddsLaterOnes() throws Exception {
    try (MomentIndex index = indexAround(45)) {
      index.extendTo(backup.at(45), AMPLE, Runnable::run).get();
      assertListsUpTo(index, 45);
      assertThat(index.level(46, ALL, ALL, 100).level()).isEmpty();

      assertThat(index.canReach(backup.at(60), ALL)).isTrue();
      index.extendTo(backup.at(60), AMPLE, Runnable::run).get();
      assertListsUpTo(index, 60);
    }
  }

  @Test
  void aPassThatNobodyWaitsForPausesAndIsResumed() throws Exception {
    try (MomentIndex index = indexAround(60)) {
      int passes = 0;
      for (; !index.has(60, ALL); passes++) {
        index.extendTo(backup.at(60), Duration.ofSeconds(5), Runnable::run).get();
      }
      assertThat(passes).isGreaterThan(5);
      assertListsUpTo(index, 60);
    }
  }

  @Test
  void aPassThatHasFailedTellsWhoeverAsksNext() throws Exception {
    BackupState state = backup.at(60);
    try (MomentIndex index = indexAround(60)) {
      MoreFiles.deleteDirectoryContents(folder.resolve("backups"));
      Future<?> failed = index.extendTo(state, AMPLE, Runnable::run);

      assertThatThrownBy(failed::get).isInstanceOf(ExecutionException.class);
      assertThatThrownBy(index.extendTo(state, AMPLE, Runnable::run)::get)
          .isInstanceOf(ExecutionException.class);
      assertThat(index.has(60, ALL)).isFalse();
    }
  }

  @Test
  void aTreeListsEveryPrefixAsASortedReadDoes() throws Exception {
    for (long revision : List.of(backup.at(60).firstRevision(), 45L, 60L)) {
      try (BackupTree tree = new BackupTree(backup.at(revision))) {
        for (TreeEntry key : sorted(revision, ALL)) {
          assertThat(tree.level(key.path(), 100).entries()).isEqualTo(sorted(revision, key.path()));
        }
        assertThat(tree.level(ALL, Integer.MAX_VALUE).entries())
            .isNotEmpty()
            .isEqualTo(sorted(revision, ALL));
      }
    }
  }

  @Test
  void aTreeReadsTheBackupOnceForAllLevelsBelowTheFirst() throws Exception {
    ByteString last = Iterables.getLast(sorted(60, ALL)).path();
    List<TreeEntry> expected = sorted(60, last);
    try (BackupTree tree = new BackupTree(backup.at(60))) {
      assertThat(tree.level(ALL, 1).next()).isPresent();
      MoreFiles.deleteDirectoryContents(folder.resolve("backups"));

      assertThat(tree.level(last, 100).entries()).isEqualTo(expected);
    }
  }

  private List<TreeEntry> sorted(long revision, ByteString prefix) throws IOException {
    List<TreeEntry> entries = new ArrayList<>();
    backup.sortedKeys(
        KeyRange.prefix(prefix),
        revision,
        key -> entries.add(TreeEntry.of(prefix, key.getKey(), key.getModRevision())));
    return entries;
  }

  private void assertListsUpTo(MomentIndex index, long last) throws IOException {
    for (long revision = backup.at(last).firstRevision(); revision <= last; revision++) {

      assertThat(index.level(revision, ALL, ALL, 100).level().orElseThrow().entries())
          .isNotEmpty()
          .isEqualTo(sorted(revision, ALL));
    }
  }
}
