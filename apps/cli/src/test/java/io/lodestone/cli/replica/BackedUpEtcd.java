package io.lodestone.cli.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.backup.Backup;
import io.lodestone.backup.FlushPolicy;
import io.lodestone.client.ClientOptions;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.replica.Standby;
import io.lodestone.replica.StandbyBuilder;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** One member of stock etcd, with an agent in this process that writes a repository of files. */
final class BackedUpEtcd implements AutoCloseable {
  private static final FlushPolicy QUICK = FlushPolicy.DEFAULT.every(Duration.ofMillis(100));

  final EtcdCluster cluster;
  final String endpoint;
  final Path repository;
  private Backup backup;
  private RunningJob agent;

  BackedUpEtcd(Path folder) throws Exception {
    cluster = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("source")).start();
    endpoint = cluster.endpoints().get(0);
    repository = folder.resolve("repository");
    startAgent(ClientOptions.of(endpoint));
    awaitDurable(1);
  }

  void startAgent(ClientOptions source) {
    WriterSettings usual = WriterSettings.DEFAULT;
    WriterSettings smallParts =
        new WriterSettings(16 << 10, 4 << 10, 1, 1, usual.heartbeatEvery(), usual.clock());
    backup = Backup.of(source, repository.toString()).flush(QUICK).writing(smallParts).takeOver();
    agent = backup.start();
  }

  void stopAgent() throws IOException {
    agent.close();
  }

  void takeBase() throws Exception {
    assertThat(backup.requestBase().get(1, TimeUnit.MINUTES)).isTrue();
  }

  Repository open() throws IOException {
    return Repository.open(ObjectStores.open(repository.toString()));
  }

  StandbyBuilder standby() {
    return Standby.builder(repository.toString());
  }

  KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(cluster.channel(0));
  }

  static PutRequest put(String key) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8("of " + key))
        .build();
  }

  /** Puts keys below a prefix, a hundred in each revision. Returns the last revision. */
  long fill(String prefix, int keys) {
    long revision = 0;
    for (int first = 0; first < keys; first += 100) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = first; i < Math.min(keys, first + 100); i++) {
        txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(prefix + i)));
      }
      revision = kv().txn(txn.build()).getHeader().getRevision();
    }
    return revision;
  }

  /** Waits until the newest lineage has the revision, and returns that. */
  long awaitDurable(long revision) {
    await()
        .atMost(RunningStandby.TIMEOUT)
        .pollInterval(Duration.ofMillis(50))
        .ignoreExceptions()
        .until(
            () -> {
              try (Repository backups = open()) {
                return LogTail.read(backups.log(Iterables.getLast(backups.lineages())))
                        .orElseThrow()
                        .revision()
                    >= revision;
              }
            });
    return revision;
  }

  /** Kills the member, as if its site were lost. */
  void lose() throws IOException {
    stopAgent();
    cluster.member(0).kill();
  }

  @Override
  public void close() throws IOException {
    try (cluster) {
      stopAgent();
    }
  }
}
