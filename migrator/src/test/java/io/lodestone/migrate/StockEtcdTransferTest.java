package io.lodestone.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.cluster.Cluster;
import io.lodestone.migrate.cluster.RemoteCluster;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.simulation.TransferContract;
import io.lodestone.migrate.simulation.TransferContract.Method;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.testkit.SecuredEtcd;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the simulation's contract on the real methods and stock etcd. */
@Tag("slow")
@Tag("ci")
final class StockEtcdTransferTest extends TransferContract {
  @TempDir Path folder;
  private Move move;

  @Override
  protected void cutOver(Method method, boolean sourcePeerPortOpen) throws Exception {
    EtcdRelease release = EtcdRelease.of("3.5");
    EtcdCluster.Plan source = SecuredEtcd.of(release, folder.resolve("source"));
    if (!sourcePeerPortOpen) {
      source.flags("--listen-peer-urls=http://127.0.0.1:" + FreePorts.take());
    }
    move = new Move(source.start(), release, 1, folder).keepingTheWayBack();
    if (method == Method.BY_LOG) {
      move.tuned(MigrationBuilder::byLog);
    } else if (method == Method.LATE_SEED) {
      move.seededLate();
    }
    put(Side.SOURCE, "old");
    move.onPhase(
        phase -> {
          if (phase == Phase.FENCE) {
            cluster(Side.SOURCE).grant(Map.of(LEASE, TTL));
          }
        });
    Migration migration = move.migration(true);
    CompletableFuture<Void> run = move.start(migration);
    move.startDestination();
    move.awaitPhase(run, Phase.REVERSE_SYNC);
    migration.stop();
    assertThat(Move.failure(run)).isInstanceOf(StoppedException.class);
  }

  private EtcdConnection connection(Side side) {
    return side == Side.SOURCE ? move.old : move.fresh();
  }

  private Cluster cluster(Side side) {
    return new RemoteCluster(connection(side), List.of());
  }

  @Override
  protected void put(Side side, String key) {
    Move.put(connection(side), key, "");
  }

  @Override
  protected boolean has(Side side, String key) {
    return connection(side)
            .range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build())
            .getCount()
        > 0;
  }

  @Override
  protected void compactDestination() {
    move.fresh().compact(move.fresh().revision());
  }

  @Override
  protected <T> T ask(Side side, Function<Cluster, T> requests) {
    return requests.apply(cluster(side));
  }

  @Override
  protected void rollBack(MigrationRequest request) throws Exception {
    if (request == MigrationRequest.MERGE) {
      move.migration(false).rollbackMerging();
    } else {
      move.migration(false).rollback();
    }
  }

  @Override
  protected LiveSide findLiveSide() throws InterruptedException {
    return move.migration(false).findLiveSide();
  }

  @Override
  protected List<JournalEntry> journal() throws IOException {
    return new MigrationDirectory(move.directory).entries();
  }

  @Override
  protected void close() throws IOException {
    move.close();
  }
}
