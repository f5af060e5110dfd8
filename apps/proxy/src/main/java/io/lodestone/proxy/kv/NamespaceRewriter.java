package io.lodestone.proxy.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.DeleteRangeResponse;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.ResponseOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.api.v3electionpb.CampaignRequest;
import io.lodestone.api.v3electionpb.CampaignResponse;
import io.lodestone.api.v3electionpb.LeaderKey;
import io.lodestone.api.v3electionpb.LeaderRequest;
import io.lodestone.api.v3electionpb.LeaderResponse;
import io.lodestone.api.v3electionpb.ProclaimRequest;
import io.lodestone.api.v3electionpb.ResignRequest;
import io.lodestone.api.v3lockpb.LockRequest;
import io.lodestone.api.v3lockpb.LockResponse;
import io.lodestone.api.v3lockpb.UnlockRequest;
import io.lodestone.proxy.call.Cancellable;
import io.lodestone.proxy.call.RawMessage;
import io.lodestone.proxy.call.UnaryCallback;
import io.lodestone.proxy.call.UnaryHandler;
import io.lodestone.proxy.call.UnaryRequest;
import java.util.List;

/** Rewrites the keys in requests and responses for a {@link KeyNamespace}. Stateless. */
public final class NamespaceRewriter implements UnaryHandler {
  private final KeyNamespace namespace;
  private final UnaryHandler next;

  public NamespaceRewriter(KeyNamespace namespace, UnaryHandler next) {
    this.namespace = namespace;
    this.next = next;
  }

  @Override
  public Cancellable call(UnaryRequest request, UnaryCallback callback) {
    if (namespace.isRoot()) {
      return next.call(request, callback);
    }
    return next.call(
        request.with(toCluster(request.message())),
        callback.rewriting(response -> toTenant(request.message(), response)));
  }

  private Message toCluster(Message request) {
    Message.Builder builder = request.toBuilder();
    if (builder instanceof RangeRequest.Builder range) {
      prefix(range);
    } else if (builder instanceof PutRequest.Builder put) {
      prefix(put);
    } else if (builder instanceof DeleteRangeRequest.Builder delete) {
      prefix(delete);
    } else if (builder instanceof TxnRequest.Builder txn) {
      prefix(txn);
    } else if (builder instanceof LockRequest.Builder lock) {
      lock.setName(namespace.name(lock.getName()));
    } else if (builder instanceof UnlockRequest.Builder unlock) {
      unlock.setKey(namespace.key(unlock.getKey()));
    } else if (builder instanceof CampaignRequest.Builder campaign) {
      campaign.setName(namespace.name(campaign.getName()));
    } else if (builder instanceof ProclaimRequest.Builder proclaim && proclaim.hasLeader()) {
      prefix(proclaim.getLeaderBuilder());
    } else if (builder instanceof ResignRequest.Builder resign && resign.hasLeader()) {
      prefix(resign.getLeaderBuilder());
    } else if (request instanceof LeaderRequest leader) {
      return namespace.toCluster(leader);
    }
    return builder.build();
  }

  private void prefix(RangeRequest.Builder range) {
    range.setKey(namespace.key(range.getKey())).setRangeEnd(namespace.end(range.getRangeEnd()));
  }

  private void prefix(PutRequest.Builder put) {
    put.setKey(namespace.key(put.getKey()));
  }

  private void prefix(DeleteRangeRequest.Builder delete) {
    delete.setKey(namespace.key(delete.getKey())).setRangeEnd(namespace.end(delete.getRangeEnd()));
  }

  private void prefix(TxnRequest.Builder txn) {
    for (Compare.Builder compare : txn.getCompareBuilderList()) {
      compare
          .setKey(namespace.key(compare.getKey()))
          .setRangeEnd(namespace.end(compare.getRangeEnd()));
    }
    txn.getSuccessBuilderList().forEach(this::prefix);
    txn.getFailureBuilderList().forEach(this::prefix);
  }

  private void prefix(RequestOp.Builder operation) {
    switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> prefix(operation.getRequestRangeBuilder());
      case REQUEST_PUT -> prefix(operation.getRequestPutBuilder());
      case REQUEST_DELETE_RANGE -> prefix(operation.getRequestDeleteRangeBuilder());
      case REQUEST_TXN -> prefix(operation.getRequestTxnBuilder());
      case REQUEST_NOT_SET -> {
        // The cluster refuses it.
      }
    }
  }

  private void prefix(LeaderKey.Builder leader) {
    leader.setName(namespace.name(leader.getName())).setKey(namespace.key(leader.getKey()));
  }

  private RawMessage toTenant(Message request, RawMessage response) {
    if (request instanceof RangeRequest) {
      return RawMessage.of(strip(response.parse(RangeResponse.parser()).toBuilder()).build());
    } else if (request instanceof PutRequest) {
      return RawMessage.of(strip(response.parse(PutResponse.parser()).toBuilder()).build());
    } else if (request instanceof DeleteRangeRequest) {
      return RawMessage.of(strip(response.parse(DeleteRangeResponse.parser()).toBuilder()).build());
    } else if (request instanceof TxnRequest) {
      return RawMessage.of(strip(response.parse(TxnResponse.parser()).toBuilder()).build());
    } else if (request instanceof LeaseTimeToLiveRequest) {
      LeaseTimeToLiveResponse lease = response.parse(LeaseTimeToLiveResponse.parser());
      List<ByteString> keys =
          lease.getKeysList().stream().filter(namespace::contains).map(namespace::strip).toList();
      return RawMessage.of(lease.toBuilder().clearKeys().addAllKeys(keys).build());
    } else if (request instanceof LockRequest) {
      LockResponse lock = response.parse(LockResponse.parser());
      return RawMessage.of(lock.toBuilder().setKey(namespace.strip(lock.getKey())).build());
    } else if (request instanceof CampaignRequest) {
      CampaignResponse.Builder campaign = response.parse(CampaignResponse.parser()).toBuilder();
      LeaderKey.Builder leader = campaign.getLeaderBuilder();
      leader.setName(namespace.strip(leader.getName())).setKey(namespace.strip(leader.getKey()));
      return RawMessage.of(campaign.build());
    } else if (request instanceof LeaderRequest) {
      return RawMessage.of(namespace.toTenant(response.parse(LeaderResponse.parser())));
    }
    return response;
  }

  private RangeResponse.Builder strip(RangeResponse.Builder range) {
    range.getKvsBuilderList().forEach(namespace::strip);
    return range;
  }

  private PutResponse.Builder strip(PutResponse.Builder put) {
    if (put.hasPrevKv()) {
      namespace.strip(put.getPrevKvBuilder());
    }
    return put;
  }

  private DeleteRangeResponse.Builder strip(DeleteRangeResponse.Builder delete) {
    delete.getPrevKvsBuilderList().forEach(namespace::strip);
    return delete;
  }

  private TxnResponse.Builder strip(TxnResponse.Builder txn) {
    for (ResponseOp.Builder operation : txn.getResponsesBuilderList()) {
      switch (operation.getResponseCase()) {
        case RESPONSE_RANGE -> strip(operation.getResponseRangeBuilder());
        case RESPONSE_PUT -> strip(operation.getResponsePutBuilder());
        case RESPONSE_DELETE_RANGE -> strip(operation.getResponseDeleteRangeBuilder());
        case RESPONSE_TXN -> strip(operation.getResponseTxnBuilder());
        case RESPONSE_NOT_SET -> {
          // It has no keys.
        }
      }
    }
    return txn;
  }
}
