package io.lodestone.repository.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.notes.BucketRecord;
import io.lodestone.repository.objects.BucketProtection.State;
import io.lodestone.repository.objects.BucketReport.Feature;
import io.lodestone.repository.verdict.BucketWatch;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Stores with one defect each. backup-agent's tests run the check on real servers. */
final class BucketCheckTest {
  private final DefectiveStore store = new DefectiveStore();

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"OLD_VERSIONS", "OBJECT_LOCK"})
  void reportsOnlyDefectiveFeature(Feature feature) throws Exception {
    store.defects.add(feature);

    BucketReport report = store.checkBucket().orElseThrow();

    assertThat(report.faults()).extracting(BucketReport.Fault::feature).containsExactly(feature);
    assertThat(report.passed()).hasSize(5).doesNotContain(feature);
    assertThat(store.checkBucket()).hasValue(report);
  }

  @Test
  void passesStoreThatReordersChangesWithinSecond() throws Exception {
    ObjectStore reordering =
        new ForwardingStore(new MemoryObjectStore()) {
          private final Map<String, Long> writtenNanos = new HashMap<>();

          @Override
          public void overwrite(String name, ByteString bytes) throws IOException {
            if (isLater(name)) {
              super.overwrite(name, bytes);
              writtenNanos.put(name, System.nanoTime());
            }
          }

          @Override
          public void delete(String name) throws IOException {
            if (isLater(name)) {
              super.delete(name);
            }
          }

          private boolean isLater(String name) {
            return !writtenNanos.containsKey(name)
                || System.nanoTime() - writtenNanos.get(name) > Duration.ofSeconds(1).toNanos();
          }
        };

    assertThat(new BucketCheck(reordering, Optional.empty()).run().faults()).isEmpty();
  }

  @Test
  void asksForRefusedSettingsOnlyOnceADay() throws Exception {
    AtomicInteger asked = new AtomicInteger();
    ObjectStore refusing =
        new ForwardingStore(new MemoryObjectStore()) {
          @Override
          public Optional<BucketProtection> protection() {
            asked.incrementAndGet();
            return Optional.of(
                new BucketProtection(State.UNKNOWN, State.UNKNOWN, Optional.empty()));
          }
        };
    AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
    StoreAddress address = StorageBackends.parse("azure://container").orElseThrow();
    ObjectStore bucket =
        new CheckableBucket(refusing, keys -> refusing, address, Optional.empty(), now::get);

    for (int minute = 0; minute <= 24 * 60; minute += 10) {
      now.set(Instant.EPOCH.plus(Duration.ofMinutes(minute)));
      assertThat(bucket.protection()).isPresent();
    }

    assertThat(asked).hasValue(2);
  }

  @Test
  void onlyWarnsIfDeletionIsForbidden() throws Exception {
    store.defects.add(Feature.DELETION);

    BucketReport report = store.checkBucket().orElseThrow();

    report.requireSafe();
    assertThat(report.describe())
        .anyMatch(line -> line.startsWith("warning: backups cannot be compacted or expired"));
  }

  @Test
  void throwsOutageAndDeletesOnlyItsOwnObjects() throws Exception {
    store.overwrite("probes/other/empty", ByteString.EMPTY);
    store.unreachable = true;

    assertThatThrownBy(store::checkBucket).isInstanceOf(UnreachableStoreException.class);

    assertThat(store.list("", ""))
        .toIterable()
        .containsExactly(new StoredObject("probes/other/empty", 0));
  }

  @Test
  void watchRepeatsCheckDailyAndAfterChange() throws Exception {
    AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
    InstantSource time = now::get;
    BucketWatch watch =
        new BucketWatch(
            new EntryLog(store, ContentCipher.NONE, new Lineage(1, 1)),
            time.withZone(ZoneOffset.UTC));
    for (int minute = 0; minute <= 24 * 60; minute++) {
      now.set(Instant.EPOCH.plus(Duration.ofMinutes(minute)));
      assertThat(watch.poll()).isFalse();
    }
    assertThat(store.checks).isEqualTo(2);
    assertThat(store.creates).isLessThan(150);

    store.defects.add(Feature.CONDITIONAL_WRITES);
    now.set(now.get().plus(Duration.ofMinutes(10)));
    assertThat(watch.poll()).isTrue();
    assertThat(watch.faults()).singleElement().matches(BucketRecord.Fault::required);

    store.defects.clear();
    now.set(now.get().plus(Duration.ofMinutes(10)));
    assertThat(watch.poll()).isTrue();
    assertThat(watch.faults()).isEmpty();
  }

  @Test
  void readsStoredRecord() throws Exception {
    EntryLog log = new EntryLog(store, ContentCipher.NONE, new Lineage(1, 1));
    store.overwrite(
        "lineages/0000000000000001-1/checks/bucket.json",
        ByteString.copyFromUtf8(
            """
        {"at":"1970-01-01T00:00:00Z","settings":"on","faults":[{"required":true,"text":"why","hint":"how"}]}"""));

    assertThat(BucketRecord.read(log))
        .hasValue(
            new BucketRecord(
                Instant.EPOCH,
                Optional.of("on"),
                List.of(new BucketRecord.Fault(true, "why", "how"))));
  }

  private static final class DefectiveStore extends ForwardingStore {
    final Set<Feature> defects = EnumSet.noneOf(Feature.class);
    boolean unreachable;
    int checks;
    int creates;

    DefectiveStore() {
      super(new MemoryObjectStore());
    }

    @Override
    public String location() {
      return "s3://in-memory/";
    }

    @Override
    public Optional<BucketReport> checkBucket() throws IOException {
      checks++;
      return Optional.of(new BucketCheck(this, Optional.empty()).run());
    }

    @Override
    public boolean create(String name, ByteString bytes) throws IOException {
      creates++;
      if (unreachable) {
        throw new UnreachableStoreException("no answer", "check the network", null);
      }
      return super.create(name, bytes) || defects.contains(Feature.CONDITIONAL_WRITES);
    }

    @Override
    public void overwrite(String name, ByteString bytes) throws IOException {
      boolean lost =
          (defects.contains(Feature.EMPTY_OBJECTS) && bytes.isEmpty())
              || (defects.contains(Feature.OVERWRITES) && size(name).isPresent());
      if (!lost) {
        super.overwrite(name, bytes);
      }
    }

    @Override
    public InputStream read(String name, long offset, long length) throws IOException {
      return super.read(name, defects.contains(Feature.RANGES) ? 0 : offset, length);
    }

    @Override
    public Iterator<StoredObject> list(String prefix, String startAfter) throws IOException {
      Iterator<StoredObject> all = super.list(prefix, startAfter);
      return defects.contains(Feature.LISTINGS) ? Iterators.limit(all, BucketCheck.PAGE_KEYS) : all;
    }

    @Override
    public void delete(String name) throws IOException {
      if (defects.contains(Feature.DELETION)) {
        throw new RefusedStoreException("cannot delete " + name, "change the policy", null);
      }
      super.delete(name);
    }
  }
}
