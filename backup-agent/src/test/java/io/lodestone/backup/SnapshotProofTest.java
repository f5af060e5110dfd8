package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.notes.SourceHashes;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An agent on stock etcd that is too large to hash, by its policy. */
@Tag("slow")
final class SnapshotProofTest {
  @TempDir Path folder;

  @Test
  void snapshotsProveTheLogAndFindAValueThatWasChangedBeforeItGotItsChecksum() throws Exception {
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)));
        Repository repository =
            Repository.openOrCreate(ObjectStores.open("file:" + folder.resolve("repository")))) {
      Lineage lineage = new Lineage(cluster.clusterId().value(), 1);
      write(cluster, 20);
      backup(cluster, repository).snapshot().run();
      write(cluster, 30);
      backup(cluster, repository).untilCaughtUp().run();
      long logged = cluster.revision();
      cluster.compact(logged - 7);
      write(cluster, 5);

      backup(cluster, repository).snapshot().run();

      assertThat(new SourceHashes(repository.log(lineage)).newestComparable()).isEmpty();
      assertThat(BackupVerdict.read(repository, lineage).matchedSnapshot().orElseThrow().revision())
          .isEqualTo(logged);
      assertThat(BackupVerdict.read(repository, lineage).problem()).isEmpty();

      logWrongValue(cluster, repository);
      assertThat(RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE).isIntact())
          .isTrue();
      backup(cluster, repository).snapshot().withoutSnapshotComparison().run();
      assertThat(BackupVerdict.read(repository, lineage).problem()).isEmpty();

      try (RunningJob agent = backup(cluster, repository).start()) {
        await()
            .atMost(Duration.ofSeconds(60))
            .until(
                () ->
                    BackupVerdict.read(repository, lineage)
                        .has(BackupVerdict.Kind.SNAPSHOT_DIFFERS));
        assertThat(agent.isRunning()).isTrue();
      }
    }
  }

  private Backup backup(EtcdConnection cluster, Repository repository) {
    return Backup.of(cluster, repository)
        .spoolDirectory(folder)
        .flush(FlushPolicy.DEFAULT.hashed(SourceHashPolicy.DEFAULT.upTo(1)));
  }

  /** A true change follows the wrong one, since an agent checks the last change when it starts. */
  private static void logWrongValue(EtcdConnection cluster, Repository repository)
      throws Exception {
    write(cluster, 2);
    try (RepositoryWriter writer =
        Writers.open(
            repository,
            cluster.clusterId().value(),
            WriterIdentity.here("faulty"),
            TakeoverTimeout.FORCED,
            WriterSettings.DEFAULT)) {
      for (int i = 0; i < 2; i++) {
        KeyValue real =
            cluster
                .read(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(key(i)).build())
                .getKvs(0);
        KeyValue logged = i == 0 ? real.toBuilder().setValue(key(9)).build() : real;
        writer.accept(RevisionRecord.put(new Revision(real.getModRevision(), 0), logged));
        writer.accept(new Complete(real.getModRevision(), Instant.now()));
      }
      writer.commit();
    }
  }

  /** Puts, and deletes a key at every fourth step. */
  private static void write(EtcdConnection cluster, int steps) {
    for (int i = 0; i < steps; i++) {
      if (i % 4 == 3) {
        cluster.write(
            KVGrpc.getDeleteRangeMethod(),
            DeleteRangeRequest.newBuilder().setKey(key(i % 3)).build());
      } else {
        cluster.write(
            KVGrpc.getPutMethod(),
            PutRequest.newBuilder().setKey(key(i % 7)).setValue(key(i)).build());
      }
    }
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("key-" + number);
  }
}
