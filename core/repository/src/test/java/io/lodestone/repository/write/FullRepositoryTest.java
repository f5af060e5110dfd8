package io.lodestone.repository.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.Histories;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.objects.FileObjectStore;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.retention.Expiry;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.files.BulkFiles;
import io.lodestone.testkit.SmallDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Expiry frees space where not one more byte can be written. */
final class FullRepositoryTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final RetentionPolicy KEEP = new RetentionPolicy(Duration.ofHours(1), List.of());
  private static final Clock END = Clock.fixed(START.plus(Duration.ofHours(30)), ZoneOffset.UTC);

  @TempDir Path folder;

  /** Three bases with ten entries each, an hour apart. */
  private static void write(ObjectStore store, boolean withParts) throws Exception {
    WriterSettings settings = withParts ? Histories.SMALL_PARTS : WriterSettings.DEFAULT;
    try (RepositoryWriter writer =
        Writers.open(
            Repository.openOrCreate(store),
            Histories.CLUSTER,
            Histories.HOLDER,
            TakeoverTimeout.WHEN_SILENT,
            settings)) {
      for (long revision = 1; revision <= 30; revision++) {
        Instant at = START.plus(Duration.ofHours(revision));
        if (revision % 10 == 1) {
          writer.accept(
              new BaseStart(new StreamOrigin(Histories.CLUSTER, 1, ""), at, Reason.REQUESTED));
          writer.accept(new Compaction(revision, revision));
        }
        KeyValue row =
            KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("key"))
                .setValue(ByteString.copyFrom(new byte[4_000]))
                .setCreateRevision(1)
                .setModRevision(revision)
                .setVersion(revision)
                .build();
        Histories.feed(
            writer,
            List.of(RevisionRecord.put(new Revision(revision, 0), row), new Complete(revision, at)),
            1);
      }
    }
  }

  private static void assertExpires(ObjectStore store) throws Exception {
    Repository repository = Repository.open(store);
    assertThat(Expiry.run(repository, Histories.LINEAGE, KEEP, END).refused()).isEmpty();
    assertThat(RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE).problems())
        .isEmpty();
    assertThat(RepositoryDescriber.restorable(repository, Histories.LINEAGE))
        .extracting(range -> List.of(range.firstRevision(), range.lastRevision()))
        .containsExactly(List.of(21L, 30L));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void expiresOnFullDisk(boolean withParts) throws Exception {
    try (SmallDisk disk = SmallDisk.make(folder, 4)) {
      ObjectStore store = new FileObjectStore(disk.root().resolve("backups"));
      write(store, withParts);
      disk.fill();

      assertExpires(store);
    }
  }

  @Test
  @Tag("slow")
  void refusesLogButExpiresWithinDiskReserve() throws Exception {
    try (SmallDisk disk = SmallDisk.make(folder, 40)) {
      ObjectStore store = new FileObjectStore(disk.root().resolve("backups"));
      write(store, true);
      disk.fill();
      disk.leave(4 << 20);

      assertThatThrownBy(() -> store.create("lineages/a/log/1", ByteString.copyFromUtf8("entry")))
          .matches(FullRepository::isCauseOf);
      assertExpires(store);
    }
  }

  @Test
  @Tag("slow")
  void storesLogAfterScratchFileHasReachedReserve() throws Exception {
    try (SmallDisk disk = SmallDisk.make(folder, 80);
        FileChannel scratch =
            BulkFiles.open(
                disk.root().resolve("spill"),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
      assertThatThrownBy(
              () -> {
                for (int step = 0; step < 1_000; step++) {
                  scratch.write(ByteBuffer.allocate(256 << 10));
                }
              })
          .hasMessageContaining("must stay free for etcd");

      assertThat(
              new FileObjectStore(disk.root())
                  .create("lineages/a/log/1", ByteString.copyFrom(new byte[1_500_000])))
          .isTrue();
    }
  }

  /** MinIO enforces a quota by its last scan, so it goes on refusing for a while. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void finishesLaterIfFreedSpaceIsNotAvailableAtOnce(boolean withParts) throws Exception {
    ObjectStore store = new MemoryObjectStore();
    write(store, withParts);
    int before = Iterators.size(store.list("", ""));

    assertThatThrownBy(() -> expireRefused(store, "XMinioAdminBucketQuotaExceeded"))
        .matches(FullRepository::isCauseOf);

    assertThat(Iterators.size(store.list("", ""))).isLessThan(before - 10);
    assertThatThrownBy(() -> expireRefused(store, "QuotaExceeded"))
        .matches(FullRepository::isCauseOf);
    assertExpires(store);
  }

  @Test
  void deletesNothingIfWritesFailForAnotherReason() throws Exception {
    ObjectStore store = new MemoryObjectStore();
    write(store, true);
    int before = Iterators.size(store.list("", ""));

    assertThatThrownBy(() -> expireRefused(store, "AccessDenied"))
        .hasMessageContaining("AccessDenied");

    assertThat(Iterators.size(store.list("", ""))).isEqualTo(before);
  }

  private static void expireRefused(ObjectStore store, String code) throws IOException {
    Expiry.run(
        Repository.open(
            new ForwardingStore(store) {
              @Override
              public boolean create(String name, ByteString bytes) throws IOException {
                throw new IOException("the server answered " + code);
              }
            }),
        Histories.LINEAGE,
        KEEP,
        END);
  }
}
