package io.lodestone.ctl.view;

import com.google.common.base.Suppliers;
import com.google.common.collect.AbstractIterator;
import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.RangeStreamResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.api.tree.TreeLevel;
import io.lodestone.client.tree.KeyTree;
import io.lodestone.ctl.connection.CtlCluster;
import io.lodestone.ctl.connection.RpcFailure;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.kubernetes.backup.LiveObjects;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.codec.StorageCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The keys of a running cluster. Confined to one thread. */
public final class LiveView implements KeyspaceView {
  private final CtlCluster cluster;
  private final KeyTree tree;
  private final Duration timeout;
  private final KubernetesStorage storage;
  private final Supplier<LiveObjects> objects;

  public LiveView(CtlCluster cluster, KeyTree tree, Duration timeout, KubernetesStorage storage) {
    this.cluster = cluster;
    this.tree = tree;
    this.timeout = timeout;
    this.storage = storage;
    this.objects =
        Suppliers.memoize(() -> new LiveObjects(storage.layout(), storage.codec(), this::exists));
  }

  @Override
  public RangeResponse range(RangeRequest request) throws InterruptedException {
    return cluster.read(KVGrpc.getRangeMethod(), request, timeout);
  }

  @Override
  public Iterator<RangeResponse> rangeStream(RangeRequest request) throws InterruptedException {
    var unused = cluster.connectedForStream(timeout);
    Iterator<RangeStreamResponse> chunks =
        KVGrpc.newBlockingStub(cluster.nextChannel(timeout))
            .withDeadlineAfter(CtlCluster.atLeastWarmUp(timeout).toMillis(), TimeUnit.MILLISECONDS)
            .rangeStream(request);
    return new AbstractIterator<>() {
      @Override
      protected RangeResponse computeNext() {
        try {
          return chunks.hasNext() ? chunks.next().getRangeResponse() : endOfData();
        } catch (StatusRuntimeException e) {
          throw RpcFailure.of(e);
        }
      }
    };
  }

  @Override
  public TreeLevel level(ByteString prefix, int size) throws InterruptedException {
    return tree.level(cluster.connected(timeout), prefix, ByteString.EMPTY, size);
  }

  @Override
  public Optional<DecodedValue> decode(KeyValue row) throws IOException {
    // Spares other values the time that it takes to load Kubernetes' schema.
    boolean possible =
        StorageCodec.hasMagic(row.getValue()) || storage.layout().all().contains(row.getKey());
    return possible ? objects.get().decode(row) : Optional.empty();
  }

  /**
   * A key that the user may not read counts as absent: objects are then shown as by the newest
   * release.
   */
  private boolean exists(ByteString key) {
    try {
      return range(
                  RangeRequest.newBuilder()
                      .setKey(key)
                      .setCountOnly(true)
                      .setSerializable(true)
                      .build())
              .getCount()
          > 0;
    } catch (RpcFailure e) {
      if (e.is(ErrorCode.PERMISSION_DENIED)) {
        return false;
      }
      throw e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CtlFailure(CtlFailure.INTERRUPTED, "interrupted", e);
    }
  }
}
