package io.lodestone.migrate.shipping;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.Request;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.api.raftpb.EntryType;

/** What a member of the destination proposes, as far as it matters to the migration. */
enum ProposalKind {
  /**
   * A member announces itself, or answers a question or a login through the log. It is appended.
   */
  HARMLESS,
  /**
   * A member has reached its quota. It applies entries all the same, but would skip them under the
   * alarm. So the alarm is dropped, and shipping stops.
   */
  OUT_OF_SPACE,
  /** A client's write, or a change of members or users. It is dropped. */
  WRITE;

  static ProposalKind of(Entry entry) {
    if (entry.getType() != EntryType.EntryNormal) {
      return WRITE;
    }
    try {
      return of(InternalRaftRequest.parseFrom(entry.getData()));
    } catch (InvalidProtocolBufferException e) {
      return ofVersion2(entry.getData()); // etcd tells the two apart in the same way
    }
  }

  private static ProposalKind of(InternalRaftRequest request) {
    if (request.hasAlarm() && request.getAlarm().getAction() == AlarmRequest.AlarmAction.ACTIVATE) {
      return request.getAlarm().getAlarm() == AlarmType.NOSPACE ? OUT_OF_SPACE : WRITE;
    }
    boolean harmless =
        request.hasAlarm()
            || request.hasClusterMemberAttrSet()
            || request.hasAuthenticate()
            || request.hasAuthStatus()
            || request.hasAuthUserGet()
            || request.hasAuthUserList()
            || request.hasAuthRoleGet()
            || request.hasAuthRoleList();
    return harmless ? HARMLESS : WRITE;
  }

  private static ProposalKind ofVersion2(ByteString data) {
    try {
      return Request.parseFrom(data).getPath().startsWith("/0/members/") ? HARMLESS : WRITE;
    } catch (InvalidProtocolBufferException e) {
      return WRITE; // what cannot be read is dropped too
    }
  }
}
