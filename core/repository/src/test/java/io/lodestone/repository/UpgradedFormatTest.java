package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.api.Consent;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.TakeoverNotices;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.maintenance.UpgradeFormat;
import io.lodestone.repository.objects.BallotStore;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.LineageDrop;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.storage.RepositoryRoot;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Repositories of versions 10 to 13, whose writers neither list the log nor send most heartbeats.
 */
final class UpgradedFormatTest {
  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
  private static final WriterIdentity OTHER = new WriterIdentity("other", "elsewhere", 2);

  private final AtomicInteger listings = new AtomicInteger();
  private final AtomicReference<Instant> now = new AtomicReference<>(NOON);
  private final Clock clock = ((InstantSource) now::get).withZone(ZoneOffset.UTC);
  private final ObjectStore store =
      new ForwardingStore(new MemoryObjectStore()) {
        @Override
        public String location() {
          return "s3://bucket/backups";
        }

        @Override
        public Iterator<StoredObject> list(String prefix, String startAfter) throws IOException {
          listings.incrementAndGet();
          return super.list(prefix, startAfter);
        }
      };
  private final EntryLog log = new EntryLog(store, ContentCipher.NONE, Histories.LINEAGE);
  private Repository repository;

  @BeforeEach
  void create() throws IOException {
    repository = Repository.openOrCreate(store);
  }

  private RepositoryWriter open(WriterIdentity holder, TakeoverTimeout timeout, Duration heartbeat)
      throws IOException {
    return Writers.open(
        repository,
        Histories.CLUSTER,
        holder,
        timeout,
        new WriterSettings(1 << 20, 3_000, 1, 1, heartbeat, clock));
  }

  private RepositoryWriter start(Duration heartbeat) throws Exception {
    RepositoryWriter writer = open(Histories.HOLDER, TakeoverTimeout.WHEN_SILENT, heartbeat);
    Histories.feed(
        writer,
        List.of(
            new BaseStart(new StreamOrigin(Histories.CLUSTER, 1, ""), NOON, Reason.INITIAL),
            Compaction.NEVER,
            new Complete(1, NOON)),
        1);
    return writer;
  }

  /** Appends an entry for every ten seconds. */
  private void idle(RepositoryWriter writer, int entries) throws Exception {
    for (int i = 0; i < entries; i++) {
      writer.accept(new Complete(1, now.updateAndGet(time -> time.plusSeconds(10))));
      writer.commit();
    }
  }

  @Test
  void appendsWithoutListing() throws Exception {
    try (RepositoryWriter writer = start(Duration.ofHours(1))) {
      listings.set(0);
      idle(writer, 20);
      assertThat(listings).hasValue(0);
    }
  }

  /** A writer that has read the version before an upgrade leaves a notice that is not empty. */
  @ParameterizedTest
  @ValueSource(strings = {"", "voluntary\n"})
  void fencesPausedWriterWhoseNextNumberWasFreed(String notice) throws Exception {
    try (RepositoryWriter paused = start(Duration.ofHours(1))) {
      idle(paused, 3);
      String next = log.names().entry(Histories.lastSeq(store) + 1);
      try (RepositoryWriter other = open(OTHER, TakeoverTimeout.FORCED, Duration.ofHours(1))) {
        idle(other, 20);
      }
      store.overwrite(
          log.names().root() + "takeovers/00000000000000000001", ByteString.copyFromUtf8(notice));
      LogCompactor.compact(
          repository, Histories.LINEAGE, CompactionLevels.DEFAULT, WriterSettings.DEFAULT);
      assertThat(store.size(next)).isEmpty();

      assertThatThrownBy(() -> idle(paused, 1)).isInstanceOf(FencedException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fencesPausedWriterAfterSwitchToBallots(boolean switchedEarlier) throws Exception {
    try (RepositoryWriter paused = start(Duration.ofHours(1))) {
      idle(paused, 3);
      String next = log.names().entry(Histories.lastSeq(store) + 1);
      Repository withBallots = Repository.openOrCreate(new BallotStore(store));
      repository = switchedEarlier ? Repository.open(store) : withBallots;
      try (RepositoryWriter other = open(OTHER, TakeoverTimeout.FORCED, Duration.ofHours(1))) {
        idle(other, 20);
      }
      LogCompactor.compact(
          repository, Histories.LINEAGE, CompactionLevels.DEFAULT, WriterSettings.DEFAULT);
      assertThat(store.size(next)).isEmpty();

      assertThatThrownBy(() -> idle(paused, 1)).isInstanceOf(FencedException.class);
    }
  }

  @Test
  void continuesAfterTakeoverThatLeftOnlyItsNotice() throws Exception {
    try (RepositoryWriter writer = start(Duration.ofHours(1))) {
      TakeoverNotices.leave(log, 1);
      idle(writer, 2);
      assertThat(LogTail.read(repository.log(Histories.LINEAGE)).orElseThrow().at())
          .isEqualTo(now.get());
    }
  }

  @Test
  void allowsTakeoverFifteenSecondsAfterLastEntry() throws Exception {
    try (RepositoryWriter writer = start(Duration.ofHours(1))) {
      idle(writer, 5);
      now.set(NOON.plusSeconds(64));
      assertThatThrownBy(() -> open(OTHER, TakeoverTimeout.WHEN_SILENT, Duration.ofHours(1)))
          .isInstanceOf(RepositoryHeldException.class);
      assertThatThrownBy(
              () -> LineageDrop.requireDead(repository.log(Histories.LINEAGE), clock.instant()))
          .hasMessageContaining("is being written");

      now.set(NOON.plusSeconds(65));
      open(OTHER, TakeoverTimeout.WHEN_SILENT, Duration.ofHours(1)).close();
      assertThat(log.note().orElseThrow().holder()).isEqualTo(OTHER);
    }
  }

  @Test
  void sendsHeartbeatEachMinuteOrWhenEntriesStop() throws Exception {
    try (RepositoryWriter writer = start(Duration.ofMillis(50))) {
      idle(writer, 5);
      await().during(Duration.ofMillis(200)).until(this::heartbeat, NOON::equals);
      idle(writer, 1);
      await().until(this::heartbeat, NOON.plusSeconds(60)::equals);
      now.set(NOON.plusSeconds(72));
      await().until(this::heartbeat, now.get()::equals);
    }
  }

  private Instant heartbeat() throws IOException {
    return log.note().orElseThrow().heartbeat();
  }

  @Test
  void keepsVersionWhenRootIsLost() throws Exception {
    start(Duration.ofHours(1)).close();
    store.delete(RepositoryRoot.NAME);

    assertThat(Repository.openOrCreate(store).root().requiresNotices()).isTrue();
  }

  @Test
  void leavesRepositoryWithBallotsUnchanged() throws Exception {
    Repository withBallots = Repository.openOrCreate(new BallotStore(new MemoryObjectStore()));

    assertThat(withBallots.root().require(Set.of())).isFalse();
    assertThat(withBallots.root().requiresNotices()).isFalse();
    assertThat(new UpgradeFormat(withBallots).run(Consent.NONE).shortfalls()).hasSize(1);
  }
}
