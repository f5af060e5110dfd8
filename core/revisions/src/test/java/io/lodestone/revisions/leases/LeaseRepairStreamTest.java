package io.lodestone.revisions.leases;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.CheckedStream;
import io.lodestone.revisions.MemoryStream;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrder;
import io.lodestone.revisions.StreamOrigin;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeaseRepairStreamTest {
  private static final LeaseRules DROP = new LeaseRules(Duration.ofSeconds(60), true);

  @TempDir Path scratch;
  private final List<StreamItem> items = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private long revision = 1;

  @BeforeEach
  void emptyBase() {
    items.addAll(
        List.of(
            new BaseStart(StreamOrigin.UNKNOWN, Instant.EPOCH, Reason.INITIAL),
            Compaction.NEVER,
            new Complete(revision, Instant.EPOCH)));
  }

  @Test
  void createsUnknownLeaseAndStatesItsTtl() throws Exception {
    put("lock", 7);
    put("other", 7);

    assertThat(appended(LeaseRules.DEFAULT, LeaseLookup.NONE)).containsExactly(lease(7, 60));
    assertThat(warnings).singleElement().asString().contains("1 lease with a TTL of 60 s");
  }

  @Test
  void takesLeaseThatWasRecordedAfterThePoint() throws Exception {
    put("lock", -7);

    assertThat(appended(LeaseRules.DEFAULT, wanted -> Map.of(new LeaseId(-7), lease(-7, 5))))
        .containsExactly(lease(-7, 5));
    assertThat(warnings).isEmpty();
  }

  @Test
  void keepsLeaseWhoseEndWasRecordedBeforeItsKeysWereDeleted() throws Exception {
    items.add(lease(7, 5));
    put("lock", 7);
    items.add(new LeaseGone(new LeaseId(7)));

    assertThat(appended(LeaseRules.DEFAULT, LeaseLookup.NONE)).containsExactly(lease(7, 5));
  }

  @Test
  void addsNoLeaseThatOnlyOldVersionsUsed() throws Exception {
    put("before-the-base", 6);
    emptyBase();
    put("deleted", 7);
    delete("deleted");
    put("detached", 8);
    put("detached", 0);

    assertThat(appended(LeaseRules.DEFAULT, LeaseLookup.NONE)).isEmpty();
  }

  @Test
  void tracksMoreKeysThanFitInMemory() throws Exception {
    String padding = "x".repeat(4_000);
    IntStream.rangeClosed(1, 3_000).forEach(i -> put(i + padding, i));
    IntStream.rangeClosed(2, 3_000).forEach(i -> delete(i + padding));

    assertThat(appended(LeaseRules.DEFAULT, LeaseLookup.NONE)).containsExactly(lease(1, 60));
  }

  @Test
  void dropsLeasedKeysInOneRevision() throws Exception {
    items.add(lease(7, 5));
    put("b", 7);
    put("a", 8);
    put("config", 0);

    assertThat(appended(DROP, LeaseLookup.NONE))
        .containsExactly(
            RevisionRecord.delete(new Revision(5, 0), key("a")),
            RevisionRecord.delete(new Revision(5, 1), key("b")),
            new Complete(5, Instant.EPOCH),
            new LeaseGone(new LeaseId(7)));
  }

  @Test
  void addsNoRevisionIfNoKeyIsLeased() throws Exception {
    put("config", 0);

    assertThat(appended(DROP, LeaseLookup.NONE)).isEmpty();
  }

  private List<StreamItem> appended(LeaseRules rules, LeaseLookup later) throws Exception {
    try (LeaseRepairStream stream = open(rules, later)) {
      List<StreamItem> all = read(stream);
      assertThat(all.subList(0, items.size())).isEqualTo(items);
      return all.subList(items.size(), all.size());
    }
  }

  private LeaseRepairStream open(LeaseRules rules, LeaseLookup later) {
    return new LeaseRepairStream(
        new MemoryStream(List.copyOf(items)), rules, later, scratch, warnings::add);
  }

  private static List<StreamItem> read(RevisionStream stream) throws Exception {
    List<StreamItem> all = new ArrayList<>();
    RevisionStream checked = new CheckedStream(stream, StreamOrder.atBase());
    for (StreamItem item = checked.next(); !(item instanceof End); item = checked.next()) {
      all.add(item);
    }
    return all;
  }

  private void put(String name, long lease) {
    items.add(
        RevisionRecord.put(
            new Revision(++revision, 0),
            KeyValue.newBuilder()
                .setKey(key(name))
                .setValue(key("value"))
                .setLease(lease)
                .build()));
    items.add(new Complete(revision, Instant.EPOCH));
  }

  private void delete(String name) {
    items.add(RevisionRecord.delete(new Revision(++revision, 0), key(name)));
    items.add(new Complete(revision, Instant.EPOCH));
  }

  private static ByteString key(String name) {
    return ByteString.copyFromUtf8(name);
  }

  private static LeaseState lease(long id, long ttlSeconds) {
    return new LeaseState(new LeaseId(id), ttlSeconds, 0);
  }
}
