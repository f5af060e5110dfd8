package io.lodestone.api;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeRequest.SortOrder;
import io.lodestone.api.etcdserverpb.RangeRequest.SortTarget;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.RangeStreamResponse;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Answers one RangeStream call by a series of ranges, all at the revision of the first. It sizes
 * each by the one before, so that a chunk has about half a megabyte. Confined to one thread at a
 * time.
 */
@NullMarked
public final class RangeChunks {
  private static final long FIRST_KEYS = 10;
  private static final long MOST_KEYS = 8192;
  private static final long TARGET_BYTES = 512 << 10;
  private static final int FACTOR = 8;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final RangeRequest.Builder rest;
  private long wanted;
  private long keys = FIRST_KEYS;
  private long mostKeys = MOST_KEYS;

  /** The header and the count, which the first range tells and the last chunk carries. */
  private Optional<RangeResponse> totals = Optional.empty();

  private boolean done;

  /** Fails with etcd's status if the keys are not wanted in their own order, or are filtered. */
  public RangeChunks(RangeRequest request) {
    boolean ascending =
        request.getSortOrder() == SortOrder.NONE || request.getSortOrder() == SortOrder.ASCEND;
    if (!ascending || request.getSortTarget() != SortTarget.KEY) {
      throw unsupported("custom sort orders");
    }
    if ((request.getMinModRevision()
            | request.getMaxModRevision()
            | request.getMinCreateRevision()
            | request.getMaxCreateRevision())
        != 0) {
      throw unsupported("revision filters");
    }
    rest = request.toBuilder().clearSortOrder();
    wanted = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
  }

  private static StatusRuntimeException unsupported(String what) {
    return Status.UNIMPLEMENTED
        .withDescription("RangeStream does not support " + what)
        .asRuntimeException();
  }

  /** Returns the range to read next. */
  public RangeRequest next() {
    return rest.setLimit(Math.min(keys, wanted)).build();
  }

  /** Returns whether {@link #next} is the first range, which chooses the revision. */
  public boolean isFirst() {
    return totals.isEmpty();
  }

  /** Returns the chunk to send for the response to {@link #next}. */
  public RangeStreamResponse accept(RangeResponse page) {
    if (totals.isEmpty()) {
      totals = Optional.of(page.toBuilder().clearKvs().build());
      rest.setRevision(
          rest.getRevision() > 0 ? rest.getRevision() : page.getHeader().getRevision());
    }
    wanted -= page.getKvsCount();
    done = !page.getMore() || wanted == 0;
    RangeResponse.Builder chunk =
        done
            ? totals.orElseThrow().toBuilder().setMore(page.getMore())
            : RangeResponse.newBuilder();
    if (!done) {
      rest.setKey(page.getKvs(page.getKvsCount() - 1).getKey().concat(ZERO));
      long fitting = TARGET_BYTES * page.getKvsCount() / page.getSerializedSize();
      keys = Math.max(1, Math.min(fitting, Math.min(keys * FACTOR, mostKeys)));
    }
    return RangeStreamResponse.newBuilder()
        .setRangeResponse(chunk.addAllKvs(page.getKvsList()))
        .build();
  }

  /**
   * Makes {@link #next} smaller for good, after it was refused as too large. Returns false if it
   * has a single key already.
   */
  public boolean shrink() {
    long refused = Math.min(keys, wanted);
    mostKeys = Math.max(1, refused / FACTOR);
    keys = mostKeys;
    return refused > 1;
  }

  /** Returns whether the last chunk was made. */
  public boolean isDone() {
    return done;
  }
}
