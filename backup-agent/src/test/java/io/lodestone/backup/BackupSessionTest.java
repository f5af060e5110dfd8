package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.FileObjectStore;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a session seals what a stream brings. */
final class BackupSessionTest {
  private static final long CLUSTER = 7;
  private static final Duration INTERVAL = Duration.ofMillis(50);
  private static final FlushPolicy POLICY =
      FlushPolicy.DEFAULT.every(INTERVAL).idle(Duration.ofHours(1));
  private static final Instant NOON = Instant.parse("2026-12-01T12:00:00Z");
  private static final LeaseState LEASE = new LeaseState(new LeaseId(9), 60, 60);

  @TempDir Path folder;

  private final List<Long> sealed = new ArrayList<>();
  private Instant unchangedAt = Instant.MIN;

  /** Simulated time, which passes only in waits and uploads. */
  private long nowNanos;

  private final NavigableMap<Long, Long> storedAtNanos = new TreeMap<>();

  /** What comes after a quiet while, piece by piece; the last Complete is of revision 3. */
  static Stream<Arguments> patterns() {
    return Stream.of(
        Arguments.of("one change", List.of(put(2, 0), put(3, 0))),
        Arguments.of("a transaction", List.of(put(2, 0), put(3, 0), put(3, 1), put(3, 2))),
        Arguments.of("a lease before a change", List.of(LEASE, put(2, 0), put(3, 0))),
        Arguments.of("only a lease", List.of(LEASE)));
  }

  private static RevisionRecord put(long main, long sub) {
    KeyValue pair =
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8("key-" + main + "-" + sub))
            .setCreateRevision(main)
            .setModRevision(main)
            .setVersion(1)
            .build();
    return RevisionRecord.put(new Revision(main, sub), pair);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("patterns")
  @Timeout(60)
  void whatChangesAfterAQuietWhileDoesNotWaitForTheIdleInterval(
      String name, List<StreamItem> changes) throws Exception {
    Script script = new Script();
    script.add(new BaseStart(new StreamOrigin(CLUSTER, 1, "3.5.30"), NOON, Reason.INITIAL));
    script.add(Compaction.NEVER);
    script.add(put(1, 0));
    script.add(new Complete(1, NOON));
    script.add(new Complete(1, NOON.plusSeconds(1)));
    long main = 1;
    for (StreamItem change : changes) {
      long next = change instanceof RevisionRecord record ? record.main() : main;
      if (next > main && main > 1) {
        script.add(new Complete(main, NOON.plusSeconds(main)));
      }
      main = next;
      script.quiet();
      script.add(change);
    }
    script.quiet();
    script.add(new Complete(main, NOON.plusSeconds(10)));
    script.add(new Complete(main, NOON.plusSeconds(11)));
    run(script, main);
    assertThat(sealed).last().isEqualTo(main);
    assertThat(unchangedAt).isEqualTo(NOON.plusSeconds(1));
  }

  /** Otherwise a backup that is behind gets further behind with each write. */
  @Test
  @Timeout(60)
  void aStoreSlowerThanTheIntervalGetsAllThatWaitsAtOnce() throws Exception {
    Script script = new Script();
    script.add(new BaseStart(new StreamOrigin(CLUSTER, 1, "3.5.30"), NOON, Reason.INITIAL));
    script.add(Compaction.NEVER);
    script.add(put(1, 0));
    script.add(new Complete(1, NOON));
    long last = 500;
    for (long main = 2; main <= last; main++) {
      script.add(put(main, 0));
      script.add(new Complete(main, main == last ? NOON.plusSeconds(10) : NOON));
    }
    run(script, last, new SlowStore(new FileObjectStore(folder), INTERVAL.multipliedBy(2)));
    assertThat(sealed).hasSizeLessThan(10).last().isEqualTo(last);
  }

  @ParameterizedTest(name = "writes up to {0} ms apart")
  @ValueSource(ints = {2, 40, 200})
  @Timeout(60)
  void storesEachWriteWithinOneIntervalAndOneUpload(int maxPauseMillis) throws Exception {
    Duration upload = INTERVAL.dividedBy(5);
    Script script = new Script();
    script.add(new BaseStart(new StreamOrigin(CLUSTER, 1, "3.5.30"), NOON, Reason.INITIAL));
    script.add(Compaction.NEVER);
    script.add(new Complete(1, NOON));
    Random random = new Random(1);
    long last = 120;
    long writtenAt = TimeUnit.SECONDS.toNanos(1);
    for (long main = 2; main <= last; main++) {
      writtenAt += random.nextLong(TimeUnit.MILLISECONDS.toNanos(maxPauseMillis));
      script.arrivals.put(put(main, 0), writtenAt);
      script.add(put(main, 0));
      script.add(new Complete(main, main == last ? NOON.plusSeconds(10) : NOON));
    }

    run(script, last, new SlowStore(new FileObjectStore(folder), upload));

    for (long main = 2; main <= last; main++) {
      assertThat(
              Duration.ofNanos(
                  storedAtNanos.ceilingEntry(main).getValue() - script.arrivals.get(put(main, 0))))
          .as("revision %d", main)
          .isLessThanOrEqualTo(INTERVAL.plus(upload));
    }
  }

  private void run(Script script, long last) throws Exception {
    run(script, last, new FileObjectStore(folder));
  }

  /** Ends once the last Complete of the script is durable. */
  private void run(Script script, long last, ObjectStore store) throws Exception {
    AgentListener listener =
        new AgentListener() {
          @Override
          public void durable(long revision, Instant at, long waitingBytes) {
            sealed.add(revision);
            storedAtNanos.putIfAbsent(revision, nowNanos);
            script.sealedAt = at;
          }

          @Override
          public void unchanged(Instant at) {
            unchangedAt = unchangedAt.equals(Instant.MIN) ? at : unchangedAt;
          }
        };
    try (EtcdConnection unused = EtcdConnection.open(ClientOptions.of("127.0.0.1:1"));
        Repository repository = Repository.openOrCreate(store);
        RepositoryWriter writer =
            Writers.open(
                repository,
                CLUSTER,
                WriterIdentity.here("agent"),
                TakeoverTimeout.FORCED,
                WriterSettings.DEFAULT);
        BackgroundBases bases =
            new BackgroundBases(writer, new BaseQueue(), Optional::empty, 1, (job, e) -> {});
        SourceHashScheduler silent =
            new SourceHashScheduler(
                new SourceHashRecorder(unused, repository, Clock.systemUTC(), 0),
                Optional.empty(),
                Optional.empty())) {
      new BackupSession(
              script,
              writer,
              POLICY,
              new BackupProgress(listener, lineage -> {}),
              silent,
              () -> !script.sealedAt.isBefore(NOON.plusSeconds(10)),
              () -> false,
              new BackupSession.Chore(() -> false, () -> {}),
              (revision, lastChange) -> true,
              bases,
              () -> nowNanos)
          .awaitBase()
          .run(StopCondition.FOLLOW, Long.MAX_VALUE);
      assertThat(writer.commit()).isEqualTo(last);
    }
  }

  /** Every upload takes its time. */
  private final class SlowStore extends ForwardingStore {
    private final Duration upload;

    SlowStore(ObjectStore store, Duration upload) {
      super(store);
      this.upload = upload;
    }

    @Override
    public boolean create(String name, ByteString bytes) throws IOException {
      nowNanos += upload.toNanos();
      return super.create(name, bytes);
    }
  }

  /** A stream that brings what it is told, and nothing for longer than the interval in between. */
  private final class Script implements RevisionStream {
    private final Deque<Optional<StreamItem>> steps = new ArrayDeque<>();
    private final Map<StreamItem, Long> arrivals = new HashMap<>();
    private Instant sealedAt = Instant.MIN;

    void add(StreamItem item) {
      steps.add(Optional.of(item));
    }

    void quiet() {
      steps.add(Optional.empty());
      steps.add(Optional.empty());
    }

    @Override
    public Optional<StreamItem> poll(Duration maxWait) {
      long arrival = steps.isEmpty() ? 0 : steps.element().map(arrivals::get).orElse(0L);
      if (arrival > nowNanos + maxWait.toNanos()) {
        nowNanos += maxWait.toNanos();
        return Optional.empty();
      }
      nowNanos = Math.max(nowNanos, arrival);
      Optional<StreamItem> next = steps.isEmpty() ? Optional.empty() : steps.remove();
      if (next.isEmpty()) {
        nowNanos += maxWait.toNanos();
      }
      return next;
    }

    @Override
    public void close() {
      // holds nothing
    }
  }
}
