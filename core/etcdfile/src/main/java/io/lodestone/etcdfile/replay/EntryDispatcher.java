package io.lodestone.etcdfile.replay;

import com.google.protobuf.InvalidProtocolBufferException;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.Request;
import io.lodestone.api.raftpb.ConfChange;
import io.lodestone.api.raftpb.Entry;
import java.io.IOException;

/**
 * Decodes an entry of a member's Raft log, and passes it to the visitor's method for its kind: a
 * request of the v3 API, a request of the v2 API, or a change of members.
 */
final class EntryDispatcher {
  private EntryDispatcher() {}

  /**
   * Calls the visitor with the content of the entry. Does not call it for a leader's empty entry.
   */
  static void visit(Entry entry, Visitor visitor) throws IOException {
    if (entry.getData().isEmpty()) {
      return;
    }
    try {
      switch (entry.getType()) {
        case EntryNormal -> visitNormal(entry, visitor);
        case EntryConfChange -> visitor.confChange(ConfChange.parseFrom(entry.getData()));
        case EntryConfChangeV2 ->
            throw new UnsupportedFormatException(
                "raft entry " + entry.getIndex() + " is a joint membership change",
                "no etcd up to 3.7 writes one: use a newer Lodestone");
      }
    } catch (InvalidProtocolBufferException e) {
      throw new CorruptDataException(
          "raft entry " + entry.getIndex() + " cannot be decoded: " + e.getMessage(),
          "the log is damaged or from an unknown etcd; use another member's directory",
          e);
    }
  }

  /** Takes an entry that is not a request of the v3 API for one of the v2 API, as etcd does. */
  private static void visitNormal(Entry entry, Visitor visitor) throws IOException {
    InternalRaftRequest request;
    try {
      request = InternalRaftRequest.parseFrom(entry.getData());
    } catch (InvalidProtocolBufferException notV3) {
      visitor.v2Request(Request.parseFrom(entry.getData()));
      return;
    }
    if (request.hasV2()) {
      visitor.v2Request(request.getV2());
    } else {
      visitor.request(request);
    }
  }

  /** Receives the content of an entry. */
  interface Visitor {
    void request(InternalRaftRequest request) throws IOException;

    void v2Request(Request request) throws InvalidProtocolBufferException;

    void confChange(ConfChange change) throws InvalidProtocolBufferException;
  }
}
