package io.lodestone.revisions.leases;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.Revision;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a backup stores of polled TTLs, and what a restore makes of that. */
@NullMarked
final class LeaseRefreshFilterTest {
  private static final LeaseId LEASE = new LeaseId(1);
  private static final LeaseId OTHER = new LeaseId(2);
  private static final long HOUR = 3_600;
  private static final long DAY = 24 * HOUR;

  @TempDir Path scratch;
  private final Queue<StreamItem> polled = new ArrayDeque<>();
  private final List<StreamItem> stored = new ArrayList<>();
  private RevisionStream filter = new LeaseRefreshFilter(new Queued(polled), List.of());
  private final StreamOrder order = StreamOrder.after(1);
  private long revision = 1;
  private long now;

  private record Queued(Queue<StreamItem> items) implements RevisionStream {
    @Override
    public Optional<StreamItem> poll(Duration maxWait) {
      return Optional.ofNullable(items.poll());
    }

    @Override
    public void close() {}
  }

  private void second(StreamItem... items) throws Exception {
    polled.addAll(List.of(items));
    polled.add(new Complete(revision, Instant.parse("2026-01-01T00:00:00Z").plusSeconds(now++)));
    for (Optional<StreamItem> item = filter.poll(Duration.ZERO);
        item.isPresent();
        item = filter.poll(Duration.ZERO)) {
      order.advance(item.get());
      stored.add(item.get());
    }
  }

  /** Refreshes the lease each minute. */
  private void followUntil(long end, long granted, LongUnaryOperator remainingAt) throws Exception {
    while (now < end) {
      if (now % 60 == 0) {
        second(new LeaseState(LEASE, granted, remainingAt.applyAsLong(now)));
      } else {
        second();
      }
    }
  }

  private static List<LeaseState> leases(List<StreamItem> items) {
    return items.stream().filter(LeaseState.class::isInstance).map(LeaseState.class::cast).toList();
  }

  private long restoredTtl() throws Exception {
    Queue<StreamItem> log = new ArrayDeque<>(stored);
    log.add(new End());
    List<StreamItem> restored = new ArrayList<>();
    try (RevisionStream stream =
        new LeaseRepairStream(
            new Queued(log), LeaseRules.DEFAULT, LeaseLookup.NONE, scratch, warning -> {})) {
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        restored.add(item);
      }
    }
    LeaseState last = Iterables.getLast(leases(restored));
    return last.remainingTtlSeconds() == 0 ? last.grantedTtlSeconds() : last.remainingTtlSeconds();
  }

  @Test
  void storesUnrenewedLeaseOnceAndRestoresItsRemainingTtl() throws Exception {
    followUntil(10 * HOUR + 1, DAY, time -> DAY - time);

    assertThat(leases(stored)).hasSize(1);
    assertThat(restoredTtl()).isEqualTo(14 * HOUR);
  }

  @ParameterizedTest
  @CsvSource({"5,1", "60,20", "100,90", "300,100", "3600,1200", "3600,3300"})
  void storesKeptAliveLeaseThreeTimesAndRestoresItsFullTtl(long ttl, long period) throws Exception {
    followUntil(DAY, ttl, time -> ttl - time % period);

    assertThat(leases(stored)).hasSize(3);
    assertThat(restoredTtl()).isEqualTo(ttl);
  }

  @Test
  void countsDownAgainAfterSingleRenewal() throws Exception {
    followUntil(HOUR, DAY, time -> DAY - time);
    followUntil(HOUR + 601, DAY, time -> DAY - (time - HOUR));

    assertThat(restoredTtl()).isEqualTo(DAY - 600);
  }

  @Test
  void countsDownAgainAnHourAfterLastRenewal() throws Exception {
    followUntil(HOUR, DAY, time -> DAY - time % 600);
    followUntil(3 * HOUR + 1, DAY, time -> DAY - (time - HOUR));

    assertThat(restoredTtl()).isEqualTo(DAY - 2 * HOUR);
  }

  @Test
  void leavesAMinuteToLeaseWhoseRenewalMayBeUnseen() throws Exception {
    followUntil(59, 70, time -> 65);

    assertThat(restoredTtl()).isEqualTo(60);
  }

  @Test
  void doesNotCountDownWhileNobodyFollowsTheCluster() throws Exception {
    followUntil(1, HOUR, time -> HOUR);
    now += HOUR / 2;
    second();
    assertThat(restoredTtl()).isEqualTo(HOUR);

    followUntil(HOUR / 2 + 121, HOUR, time -> HOUR - time);
    assertThat(restoredTtl()).isEqualTo(HOUR / 2 - 120);
  }

  @Test
  void passesDelayedRefreshBetweenRevisionsOfBusyCluster() throws Exception {
    filter = new LeaseRefreshFilter(new Queued(polled), List.of(LEASE));
    LeaseState refreshed = new LeaseState(LEASE, HOUR, 500);

    second(
        refreshed,
        RevisionRecord.delete(new Revision(++revision, 0), ByteString.copyFromUtf8("k")));

    assertThat(leases(stored)).containsExactly(refreshed);
  }

  @Test
  void delaysRefreshesButNeitherNewNorEndedLeases() throws Exception {
    filter = new LeaseRefreshFilter(new Queued(polled), List.of(LEASE, OTHER));
    LeaseState first = new LeaseState(LEASE, HOUR, 500);
    LeaseState granted = new LeaseState(new LeaseId(3), HOUR, HOUR);
    LeaseState grantedAgain = new LeaseState(LEASE, DAY, DAY);

    second(first);
    second(new LeaseState(OTHER, HOUR, 500), granted);
    assertThat(leases(stored)).containsExactly(first, granted);

    second(new LeaseGone(OTHER), grantedAgain);
    assertThat(stored).contains(new LeaseGone(OTHER), grantedAgain);
    while (now < 30) {
      second();
    }
    assertThat(leases(stored)).containsExactly(first, granted, grantedAgain);
  }
}
