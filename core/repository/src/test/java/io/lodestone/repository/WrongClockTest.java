package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.retention.Expiry;
import io.lodestone.repository.retention.ExpiryPlanner;
import io.lodestone.repository.retention.ExpiryReport;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Agents, expiry and questions whose clocks are wrong: the order of the log is what counts. */
final class WrongClockTest {
  private static final RetentionPolicy TWO_DAYS = RetentionPolicy.parse("any point for 48 h");
  private static final Instant NOON = Instant.parse("2026-06-15T12:00:00Z");
  private static final Instant PAST = Instant.parse("2020-01-01T00:00:00Z");
  private static final Instant FUTURE = Instant.parse("2031-01-01T00:00:00Z");

  private final ObjectStore store = new MemoryObjectStore();
  private long revision;

  /** Revisions 1 to 3 at noon and after it, and then a mistake that somebody wants to undo. */
  @BeforeEach
  void begin() throws Exception {
    base(NOON);
    change(NOON.plusSeconds(60));
    change(NOON.plusSeconds(120));
  }

  /** A base of the next revision, compacted there. */
  private void base(Instant at) throws Exception {
    revision++;
    try (RepositoryWriter writer = Histories.writer(store)) {
      writer.accept(
          new BaseStart(new StreamOrigin(Histories.CLUSTER, 1, ""), at, Reason.REQUESTED));
      writer.accept(new Compaction(revision, revision));
      writer.accept(put());
      writer.accept(new Complete(revision, at));
      writer.commit();
    }
  }

  private void change(Instant at) throws Exception {
    revision++;
    try (RepositoryWriter writer = Histories.writer(store)) {
      writer.accept(put());
      writer.accept(new Complete(revision, at));
      writer.commit();
    }
  }

  private RevisionRecord put() {
    KeyValue.Builder row = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("key"));
    row.setCreateRevision(1).setModRevision(revision).setVersion(revision);
    return RevisionRecord.put(new Revision(revision, 0), row.build());
  }

  private void expire(Instant now) throws IOException {
    Repository repository = Repository.open(store);
    ExpiryReport unused =
        Expiry.run(
            repository, new ExpiryPlanner(repository.log(Histories.LINEAGE)).plan(TWO_DAYS, now));
  }

  private boolean restores(long wanted) throws Exception {
    try {
      Histories.source(store).at(wanted).openAtBase(Reason.INITIAL).close();
      return true;
    } catch (LodestoneException e) {
      assertThat(e).hasMessageContaining("is not in the backup");
      return false;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"2020-01-01T00:00:00Z", "2031-01-01T00:00:00Z", "2026-06-18T12:00:00Z"})
  void aBaseOfAnyTimeMakesNothingBeforeItOld(Instant wrong) throws Exception {
    base(wrong);
    expire(NOON.plusSeconds(180));
    change(wrong.plusSeconds(60));
    base(NOON.plusSeconds(240));
    change(NOON.plusSeconds(300));
    for (Instant now : new Instant[] {NOON.plusSeconds(360), PAST, FUTURE, FUTURE.plusSeconds(9)}) {
      expire(now);
      assertThat(restores(3)).as("expired at %s", now).isTrue();
    }
  }

  @Test
  void anExpiryByTheSameWrongClockAsTheNewestBaseDeletesNothingNew() throws Exception {
    base(FUTURE);
    expire(FUTURE.plusSeconds(60));
    assertThat(restores(3)).isTrue();
    change(FUTURE.plus(Duration.ofDays(1)));
    base(FUTURE.plus(Duration.ofDays(1)));
    expire(FUTURE.plus(Duration.ofDays(1)));
    assertThat(restores(3)).isTrue();
  }

  @Test
  void whatIsOldByEveryClockStillExpires() throws Exception {
    base(PAST);
    for (int day = 1; day < 12; day++) {
      base(NOON.plus(Duration.ofDays(day)));
      for (int hour = 1; hour < 24; hour++) {
        change(NOON.plus(Duration.ofDays(day)).plus(Duration.ofHours(hour)));
      }
    }
    expire(NOON.plus(Duration.ofDays(12)));
    assertThat(restores(3)).isFalse();
    assertThat(restores(revision - 48)).isTrue();
    assertThat(restores(revision - 100)).isFalse();
  }

  @Test
  void behindABaseTimesNeverGoBack() throws Exception {
    change(PAST);
    change(NOON.plusSeconds(180));
    assertThat(revisionAt(NOON.plusSeconds(90))).isEqualTo(2);
    assertThat(revisionAt(NOON.plusSeconds(180))).isEqualTo(5);
  }

  private long revisionAt(Instant time) throws IOException {
    return Histories.source(store).at(time, NOON.plusSeconds(600)).until().orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(strings = {"2020-01-01T00:00:00Z", "2031-01-01T00:00:00Z"})
  void aTimeIsToldWhereItIsCertainAndOnlyThere(Instant wrong) throws Exception {
    base(wrong);
    Instant between = NOON.plusSeconds(150);
    assertThat(revisionAt(NOON.plusSeconds(90))).isEqualTo(2);
    assertUncertain(between);
    base(NOON.plusSeconds(180));
    change(NOON.plusSeconds(240));
    assertThat(revisionAt(NOON.plusSeconds(90))).isEqualTo(2);
    assertUncertain(between);
    assertThat(revisionAt(NOON.plusSeconds(200))).isEqualTo(5);
    assertThat(revisionAt(NOON.plusSeconds(300))).isEqualTo(6);
    assertThat(revisionAt(wrong)).isEqualTo(4);
  }

  private void assertUncertain(Instant time) {
    assertThatThrownBy(() -> revisionAt(time))
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining("is ambiguous")
        .hasMessageContaining("from 3 to 4");
  }

  @Test
  void anHourThatTheClockShowedTwiceIsNotToldForCertain() throws Exception {
    base(NOON.plusSeconds(30));
    change(NOON.plusSeconds(90));
    assertThatThrownBy(() -> revisionAt(NOON.plusSeconds(61))).hasMessageContaining("is ambiguous");
    assertThat(revisionAt(NOON)).isEqualTo(1);
  }
}
