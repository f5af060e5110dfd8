package io.lodestone.bench.store;

import com.google.common.util.concurrent.Futures;
import io.grpc.ManagedChannel;
import io.lodestone.api.etcdserverpb.CompactionRequest;
import io.lodestone.api.etcdserverpb.CompactionResponse;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import java.time.Duration;
import java.util.concurrent.Future;

/**
 * A load beside which the history from before it is compacted. It ends when both have ended, so
 * that the server's processor time for the compaction counts. The warm-up is measured too, since
 * the compaction runs in it.
 */
final class CompactingLoad implements Load {
  private final Load load;
  private final ManagedChannel connection;

  CompactingLoad(Load load, ManagedChannel connection) {
    this.load = load;
    this.connection = connection;
  }

  @Override
  public Rate run(Duration warmUp, Duration window) throws InterruptedException {
    RangeRequest any = RangeRequest.newBuilder().setKey(BenchRequests.key(0)).build();
    long revision = KVGrpc.newBlockingStub(connection).range(any).getHeader().getRevision();
    Future<CompactionResponse> compaction =
        KVGrpc.newFutureStub(connection)
            .compact(
                CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
    Rate rate = load.run(Duration.ZERO, warmUp.plus(window));
    var unused = Futures.getUnchecked(compaction);
    return rate;
  }

  @Override
  public long calls() {
    return load.calls();
  }
}
