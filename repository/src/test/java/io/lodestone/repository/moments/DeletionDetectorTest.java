package io.lodestone.repository.moments;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.moments.DeletionDetector.MassDeletion;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem.Complete;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("once")
final class DeletionDetectorTest {
  private static final long KEYS = 2000;

  private Instant now = Instant.EPOCH;
  private long revision = 1;
  private DeletionDetector detector = new DeletionDetector(new Complete(revision, now), KEYS);

  private void put(String key, long version) {
    KeyValue row =
        KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).setVersion(version).build();
    detector.row(RevisionRecord.put(new Revision(++revision, 0), row));
    pass(0);
  }

  private void delete(String prefix, int count) {
    for (int i = 0; i < count; i++) {
      detector.row(
          RevisionRecord.delete(new Revision(++revision, 0), ByteString.copyFromUtf8(prefix + i)));
      pass(0);
    }
  }

  private void pass(long seconds) {
    now = now.plusSeconds(seconds);
    detector.complete(new Complete(revision, now));
  }

  @Test
  void deletionsWithShortPausesAreOne() {
    long before = revision;
    delete("/app/a/", 60);
    pass(20);
    delete("/app/b/", 60);

    assertThat(detector.finish())
        .containsExactly(
            new MassDeletion(
                new Complete(before, Instant.EPOCH), 120, ByteString.copyFromUtf8("/app/")));
  }

  @Test
  void aLongPauseSeparatesTwo() {
    delete("/a/", 100);
    pass(40);
    long between = revision;
    delete("/b/", 100);

    assertThat(detector.finish())
        .extracting(found -> found.before().revision())
        .containsExactly(1L, between);
  }

  @Test
  void churnAndExpiringEventsAreNone() {
    for (int i = 0; i < 300; i++) {
      delete("/pods/", 1);
      put("/pods/new", 1);
      pass(1);
    }
    delete("/registry/events/", 500);
    assertThat(detector.finish()).isEmpty();
  }

  @Test
  void aTenthOfASmallClusterIsOne() {
    detector = new DeletionDetector(new Complete(revision, now), 120);
    delete("/a/", 9);
    pass(40);
    delete("/b/", 12);
    assertThat(detector.finish()).extracting(MassDeletion::keys).containsExactly(12L);
  }

  @Test
  void aNamespaceComesBackFromBeforeItWasMarked() {
    put("/registry/namespaces/other", 2);
    pass(90);
    put("/registry/leases/kube-system/x", 7);
    long before = revision;
    put("/registry/namespaces/shop", 2);
    pass(5);
    delete("/registry/configmaps/shop/", 100);

    assertThat(detector.finish())
        .extracting(found -> found.before().revision())
        .containsExactly(before);
  }

  @Test
  void aBaseWithFarFewerKeysIsOne() {
    detector.gap(new Complete(50, now.plusSeconds(3600)), KEYS - 50);
    detector.gap(new Complete(90, now.plusSeconds(7200)), 10);
    assertThat(detector.finish())
        .extracting(found -> found.before().revision())
        .containsExactly(50L);
  }
}
