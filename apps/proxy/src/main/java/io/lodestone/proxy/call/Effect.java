package io.lodestone.proxy.call;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.v3electionpb.CampaignRequest;
import io.lodestone.api.v3lockpb.LockRequest;
import io.lodestone.ports.call.ReadOnlyTxns;
import java.util.Set;

/**
 * What a request does to the cluster. It decides whether the proxy may repeat or hold the request.
 */
public enum Effect {
  /** Changes nothing, and may be repeated. */
  READ,
  /** Changes keys, leases or users. Must be executed at most once. */
  WRITE,
  /** Writes a key, and waits for its turn: a lock or a campaign. */
  WAIT,
  /** Changes members or alarms, or works on one member. Is never held. */
  ADMIN;

  private static final Set<String> READS =
      Set.of(
          "Range",
          "LeaseTimeToLive",
          "LeaseLeases",
          "MemberList",
          "Status",
          "Hash",
          "HashKV",
          "AuthStatus",
          "Authenticate",
          "UserGet",
          "UserList",
          "RoleGet",
          "RoleList",
          "Leader");
  private static final Set<String> ADMIN_SERVICES =
      Set.of(ClusterGrpc.SERVICE_NAME, MaintenanceGrpc.SERVICE_NAME);

  static Effect of(MethodDescriptor<?, ?> method, Message request) {
    if (READS.contains(method.getBareMethodName())
        || (request instanceof TxnRequest txn && ReadOnlyTxns.isReadOnly(txn))
        || (request instanceof AlarmRequest alarm
            && alarm.getAction() == AlarmRequest.AlarmAction.GET)) {
      return READ;
    }
    if (request instanceof LockRequest || request instanceof CampaignRequest) {
      return WAIT;
    }
    return ADMIN_SERVICES.contains(method.getServiceName()) ? ADMIN : WRITE;
  }
}
