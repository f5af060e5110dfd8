package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.copy.LineageCopier;
import io.lodestone.repository.copy.RepositoryCopySettings;
import io.lodestone.repository.format.Sha256;
import io.lodestone.repository.notes.SourceMismatches;
import io.lodestone.repository.objects.BucketProtection;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.TaggedObject;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.retention.LockRenewal;
import io.lodestone.repository.storage.Feature;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.storage.RepositoryRoot;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.assertj.core.api.ThrowingConsumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which objects a renewal stores again, and what the verdict says if it does not. */
@NullMarked
final class LockRenewalTest {
  private static final Lineage LINEAGE = Histories.LINEAGE;
  private static final LineageObjectNames NAMES = new LineageObjectNames(LINEAGE.toString());

  private final ObjectStore plain = new MemoryObjectStore();
  private final Bucket bucket = new Bucket();
  private final LongHistory history = new LongHistory(1);
  private final List<String> written = new ArrayList<>();
  private BucketProtection.State lock = BucketProtection.State.UNKNOWN;
  private boolean ignoresCondition;
  private ThrowingConsumer<String> beforeReplace = name -> {};
  private Repository repository;

  private final class Bucket extends ForwardingStore {
    Bucket() {
      super(plain);
    }

    @Override
    public String location() {
      return "s3://locked";
    }

    @Override
    public Optional<BucketProtection> protection() {
      return Optional.of(new BucketProtection(lock, lock, Optional.empty()));
    }

    @Override
    public void overwrite(String name, ByteString bytes) throws IOException {
      written.add(name);
      super.overwrite(name, bytes);
    }

    @Override
    public Optional<TaggedObject> readTagged(String name) throws IOException {
      ByteString bytes = ByteString.readFrom(read(name, 0, 1 << 20));
      return Optional.of(new TaggedObject(bytes, Sha256.of(bytes).hex()));
    }

    @Override
    public boolean replaceIfUnchanged(String name, TaggedObject object) throws IOException {
      beforeReplace.accept(name);
      boolean passes =
          ignoresCondition || readTagged(name).orElseThrow().tag().equals(object.tag());
      if (passes) {
        overwrite(name, object.bytes());
      }
      return passes;
    }
  }

  @BeforeEach
  void writeFirstBase() throws Exception {
    addBase();
    repository = Repository.open(bucket);
  }

  @Test
  void renewsFileSetsInUseOncePerBase() throws Exception {
    String replaced = addFileSet("a", Instant.EPOCH);
    String atBase = addFileSet("a", Instant.EPOCH.plusSeconds(1));
    String later = addFileSet("a", history.now());
    String otherHost = addFileSet("b", Instant.EPOCH);

    new LockRenewal(repository.log(LINEAGE)).run();
    new LockRenewal(repository.log(LINEAGE)).run();

    assertThat(written)
        .containsOnlyOnce(atBase, later, otherHost, RepositoryRoot.NAME)
        .doesNotContain(replaced);
  }

  @Test
  void coversAllBasesInFirstRenewal() throws Exception {
    String atFirstBase = addFileSet("a", Instant.EPOCH);
    String atSecondBase = addFileSet("a", history.now().minusSeconds(1));
    addBase();

    new LockRenewal(repository.log(LINEAGE)).run();

    assertThat(written).contains(atFirstBase, atSecondBase);
  }

  @Test
  void keepsConcurrentChange() throws Exception {
    beforeReplace =
        name -> {
          if (name.equals(RepositoryRoot.NAME)) {
            Repository.open(plain).root().require(Set.of(Feature.PREFIXES));
          }
        };

    new LockRenewal(repository.log(LINEAGE)).run();

    assertThat(Repository.open(plain).root().contentFeatures()).contains(Feature.PREFIXES);
    assertThat(findings()).isEmpty();
  }

  @Test
  void renewsOnlyImmutableObjectsIfServerIgnoresCondition() throws Exception {
    ignoresCondition = true;
    String set = addFileSet("a", Instant.EPOCH);

    new LockRenewal(repository.log(LINEAGE)).run();

    assertThat(written).contains(set).doesNotContain(RepositoryRoot.NAME);
  }

  @Test
  void warnsUntilServerHonoursCondition() throws Exception {
    ignoresCondition = true;
    new LockRenewal(repository.log(LINEAGE)).run();
    written.clear();
    new LockRenewal(repository.log(LINEAGE)).run();

    assertThat(written).isEmpty();
    assertThat(findings()).containsExactly(BackupVerdict.Kind.LOCK_RENEWAL_PARTIAL);
    assertThat(BackupVerdict.read(repository, LINEAGE).problem()).isEmpty();

    ignoresCondition = false;
    addBase();
    new LockRenewal(repository.log(LINEAGE)).run();

    assertThat(findings()).isEmpty();
  }

  @Test
  void stopsRenewingOnceBucketReportsNoLock() throws Exception {
    ignoresCondition = true;
    new LockRenewal(repository.log(LINEAGE)).run();
    written.clear();

    lock = BucketProtection.State.OFF;
    addBase();
    new LockRenewal(repository.log(LINEAGE)).run();

    assertThat(written).isEmpty();
    assertThat(findings()).isEmpty();
  }

  @Test
  void reportsOutageAsOverdueRenewal() throws Exception {
    beforeReplace =
        name -> {
          throw new UnreachableStoreException("503 SlowDown", "wait", null);
        };

    assertThatThrownBy(() -> new LockRenewal(repository.log(LINEAGE)).run())
        .hasMessageContaining("SlowDown");

    assertThat(findings()).containsExactly(BackupVerdict.Kind.LOCK_RENEWAL_OVERDUE);
  }

  @Test
  void writesNothingToBucketWithoutLock() throws Exception {
    lock = BucketProtection.State.OFF;

    new LockRenewal(repository.log(LINEAGE)).run();

    assertThat(written).isEmpty();
    assertThat(findings()).isEmpty();
  }

  @Test
  void reportsFailureUntilMissedSetIsRenewed() throws Exception {
    String denied = addFileSet("a", Instant.EPOCH);
    beforeReplace =
        name -> {
          if (name.equals(denied)) {
            throw new RefusedStoreException("cannot write " + name, "change the policy", null);
          }
        };
    assertThatThrownBy(() -> new LockRenewal(repository.log(LINEAGE)).run())
        .hasMessageContaining(denied);
    assertThat(BackupVerdict.read(repository, LINEAGE).problem().orElseThrow().text())
        .contains(denied);
    assertThat(written).contains(RepositoryRoot.NAME);

    beforeReplace = name -> {};
    String next = addFileSet("a", history.now().minusSeconds(1));
    addBase();
    new LockRenewal(repository.log(LINEAGE)).run();

    assertThat(written).contains(denied, next);
    assertThat(findings()).isEmpty();
  }

  @Test
  void warnsIfWriterDiedBeforeRenewal() throws Exception {
    new LockRenewal(repository.log(LINEAGE)).run();
    Clock atBase = Clock.fixed(history.now(), ZoneOffset.UTC);
    addBase();

    assertThat(new BackupAudit(repository, LINEAGE, atBase).run().findings()).isEmpty();
    assertThat(findings()).containsExactly(BackupVerdict.Kind.LOCK_RENEWAL_OVERDUE);
  }

  @Test
  void renewsLocksOfCopy() throws Exception {
    ObjectStore original = Histories.copyOf(plain);
    Histories.write(original, history.nextStretch(), 100);
    String set = addFileSet("a", Instant.EPOCH);

    LineageCopier.copy(
        Repository.open(original),
        repository,
        LINEAGE,
        new RepositoryCopySettings(Histories.HOLDER, 1, Histories.SMALL_PARTS, bytes -> {}));

    assertThat(written).contains(set);
  }

  @Test
  void readsStoredRecordAndReplacesDamagedOne() throws Exception {
    ByteString stored =
        ByteString.copyFromUtf8(
            "{\"baseSeq\":2,\"renewedUpTo\":\"2026-01-01T00:17:00Z\",\"partial\":false,\"failure\":\"denied\"}");
    plain.overwrite(NAMES.check("locks"), stored);
    assertThat(findings()).containsExactly(BackupVerdict.Kind.LOCK_RENEWAL_FAILED);

    Random random = new Random(1);
    for (int round = 0; round < 50; round++) {
      byte[] damaged = stored.toByteArray();
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      plain.overwrite(NAMES.check("locks"), ByteString.copyFrom(damaged));
      new LockRenewal(repository.log(LINEAGE)).run();
      assertThat(findings()).isEmpty();
    }
  }

  @Test
  void readsAndRenewsStoredMismatchWithSource() throws Exception {
    plain.overwrite(
        NAMES.check("source"),
        ByteString.copyFromUtf8(
            "{\"mismatch\":{\"revision\":7,\"baseSeq\":2,\"stateAt\":\"1970-01-01T00:00:00Z\"}}"));
    addBase();

    new LockRenewal(repository.log(LINEAGE)).run();

    assertThat(written).contains(NAMES.check("source"));
    assertThat(new SourceMismatches(repository.log(LINEAGE)).open())
        .contains(new SourceMismatches.Mismatch(7, 2, Instant.EPOCH));
  }

  private void addBase() throws Exception {
    Histories.write(plain, history.nextStretch(), 100);
  }

  private String addFileSet(String host, Instant at) throws IOException {
    String name = String.format(Locale.ROOT, "files/%s/%020d", host, at.toEpochMilli());
    plain.overwrite(name, ByteString.copyFromUtf8(name));
    return name;
  }

  private List<BackupVerdict.Kind> findings() throws IOException {
    return new BackupAudit(repository, LINEAGE, Clock.fixed(history.now(), ZoneOffset.UTC))
        .run().findings().stream().map(BackupVerdict.Finding::kind).toList();
  }
}
