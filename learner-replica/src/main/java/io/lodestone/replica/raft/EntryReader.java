package io.lodestone.replica.raft;

import com.google.protobuf.InvalidProtocolBufferException;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.Request;
import io.lodestone.api.raftpb.ConfChange;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.api.raftpb.EntryType;
import io.lodestone.etcdfile.db.MemberJson;
import io.lodestone.mvcc.log.LogEntry;
import io.lodestone.mvcc.members.MemberChange;
import io.lodestone.mvcc.members.MemberChange.Present;
import io.lodestone.mvcc.members.MemberChange.Removed;
import io.lodestone.mvcc.members.MemberTable;
import io.lodestone.replica.remedy.ReplicaRemedy;
import java.util.Optional;

/**
 * Decodes entries of etcd's Raft log, which a replica receives as a learner. An entry contains a
 * client's request or a change of members. Stateless.
 */
public final class EntryReader {
  /** etcd's own limit up to 3.5. */
  private static final int MOST_LEARNERS = 1;

  private EntryReader() {}

  public static boolean changesMembers(Entry entry) {
    return entry.getType() != EntryType.EntryNormal;
  }

  /**
   * Reads the request of an entry that does not change members. The empty entry of a new leader
   * requests nothing.
   */
  public static LogEntry request(Entry entry) {
    return new LogEntry(entry.getIndex(), entry.getTerm(), requestIn(entry), false);
  }

  /**
   * Whatever is not a request of the v3 API is one of the v2 API: etcd distinguishes them the same
   * way.
   */
  private static InternalRaftRequest requestIn(Entry entry) {
    try {
      return InternalRaftRequest.parseFrom(entry.getData());
    } catch (InvalidProtocolBufferException notV3) {
      return InternalRaftRequest.newBuilder().setV2(v2Request(entry)).build();
    }
  }

  private static Request v2Request(Entry entry) {
    try {
      return Request.parseFrom(entry.getData());
    } catch (InvalidProtocolBufferException e) {
      throw unreadable(entry, e);
    }
  }

  /**
   * The change that an entry makes to {@code members}; empty if etcd would refuse it at this point.
   */
  public static Optional<MemberChange> memberChange(Entry entry, MemberTable members) {
    if (entry.getType() == EntryType.EntryConfChangeV2) {
      throw new UnsupportedFormatException(
          "raft entry " + entry.getIndex() + " is a joint change of members",
          "no etcd up to 3.7 writes one: use a newer Lodestone");
    }
    try {
      ConfChange change = ConfChange.parseFrom(entry.getData());
      return members.removed().contains(change.getNodeId())
          ? Optional.empty()
          : memberChange(change, members);
    } catch (InvalidProtocolBufferException e) {
      throw unreadable(entry, e);
    }
  }

  private static Optional<MemberChange> memberChange(ConfChange change, MemberTable members)
      throws InvalidProtocolBufferException {
    long id = change.getNodeId();
    Optional<Member> known =
        members.all().stream().filter(member -> member.getID() == id).findFirst();
    return switch (change.getType()) {
      case ConfChangeRemoveNode -> known.map(gone -> new Removed(id));
      case ConfChangeAddNode ->
          known.isPresent()
              ? known.map(learner -> new Present(learner.toBuilder().setIsLearner(false).build()))
              : addition(MemberJson.decode(id, change.getContext()), members);
      case ConfChangeAddLearnerNode ->
          known.isPresent() || learners(members) >= MOST_LEARNERS
              ? Optional.empty()
              : addition(
                  MemberJson.decode(id, change.getContext()).toBuilder().setIsLearner(true).build(),
                  members);
      case ConfChangeUpdateNode -> {
        Member told = MemberJson.decode(id, change.getContext());
        yield known.isPresent() && isFree(told, members)
            ? Optional.of(
                new Present(
                    known.get().toBuilder()
                        .clearPeerURLs()
                        .addAllPeerURLs(told.getPeerURLsList())
                        .build()))
            : Optional.empty();
      }
    };
  }

  private static Optional<MemberChange> addition(Member told, MemberTable members) {
    return isFree(told, members) ? Optional.of(new Present(told)) : Optional.empty();
  }

  /** Whether no other member has one of the peer URLs of {@code told}. */
  private static boolean isFree(Member told, MemberTable members) {
    return members.all().stream()
        .filter(other -> other.getID() != told.getID())
        .flatMap(other -> other.getPeerURLsList().stream())
        .noneMatch(told.getPeerURLsList()::contains);
  }

  private static long learners(MemberTable members) {
    return members.all().stream().filter(Member::getIsLearner).count();
  }

  private static LodestoneException unreadable(Entry entry, InvalidProtocolBufferException e) {
    return new CorruptDataException(
            "raft entry " + entry.getIndex() + " cannot be decoded: " + e.getMessage(),
            "this release of etcd is unknown, so follow it with a watch",
            e)
        .remediedBy(ReplicaRemedy.WATCH_MODE);
  }
}
