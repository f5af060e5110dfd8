package io.lodestone.proxy.traffic;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.api.v3electionpb.CampaignRequest;
import io.lodestone.api.v3electionpb.LeaderRequest;
import io.lodestone.api.v3electionpb.ProclaimRequest;
import io.lodestone.api.v3electionpb.ResignRequest;
import io.lodestone.api.v3lockpb.LockRequest;
import io.lodestone.api.v3lockpb.UnlockRequest;

/**
 * Finds the prefix under which a request is counted: the first folders of its first key. The last
 * part of a key is never shown. With a depth of 2, {@code /registry/pods/default/web} gives {@code
 * /registry/pods/}, {@code jobs/17} gives {@code jobs/}, and {@code leader} gives none. Immutable.
 */
record KeyPrefixes(int depth) {
  private static final int LONGEST_BYTES = 128;

  ByteString of(Message request) {
    ByteString key = firstKey(request);
    int end = 0;
    int folders = 0;
    for (int at = 0; at < Math.min(key.size(), LONGEST_BYTES) && folders < depth; at++) {
      if (key.byteAt(at) == '/') {
        end = at + 1;
        folders += at == 0 ? 0 : 1;
      }
    }
    // A part of the key would keep the whole request in memory.
    return ByteString.copyFrom(key.substring(0, end).asReadOnlyByteBuffer());
  }

  private static ByteString firstKey(Message request) {
    if (request instanceof RangeRequest range) {
      return range.getKey();
    } else if (request instanceof PutRequest put) {
      return put.getKey();
    } else if (request instanceof DeleteRangeRequest delete) {
      return delete.getKey();
    } else if (request instanceof TxnRequest txn) {
      return firstKey(txn);
    } else if (request instanceof WatchRequest watch) {
      return watch.getCreateRequest().getKey();
    } else if (request instanceof LockRequest lock) {
      return folder(lock.getName());
    } else if (request instanceof UnlockRequest unlock) {
      return unlock.getKey();
    } else if (request instanceof CampaignRequest campaign) {
      return folder(campaign.getName());
    } else if (request instanceof LeaderRequest leader) {
      return folder(leader.getName());
    } else if (request instanceof ProclaimRequest proclaim) {
      return proclaim.getLeader().getKey();
    }
    return request instanceof ResignRequest resign ? resign.getLeader().getKey() : ByteString.EMPTY;
  }

  private static ByteString folder(ByteString name) {
    return name.concat(ByteString.copyFromUtf8("/"));
  }

  private static ByteString firstKey(TxnRequest txn) {
    if (txn.getCompareCount() > 0) {
      return txn.getCompare(0).getKey();
    }
    RequestOp first =
        txn.getSuccessCount() > 0 ? txn.getSuccess(0) : RequestOp.getDefaultInstance();
    return switch (first.getRequestCase()) {
      case REQUEST_RANGE -> first.getRequestRange().getKey();
      case REQUEST_PUT -> first.getRequestPut().getKey();
      case REQUEST_DELETE_RANGE -> first.getRequestDeleteRange().getKey();
      case REQUEST_TXN -> firstKey(first.getRequestTxn());
      case REQUEST_NOT_SET -> ByteString.EMPTY;
    };
  }
}
