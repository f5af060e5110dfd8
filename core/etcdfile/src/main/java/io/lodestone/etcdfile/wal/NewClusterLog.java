package io.lodestone.etcdfile.wal;

import com.google.protobuf.ByteString;
import io.lodestone.api.ClusterId;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.Metadata;
import io.lodestone.api.raftpb.ConfChange;
import io.lodestone.api.raftpb.ConfChangeType;
import io.lodestone.api.raftpb.ConfState;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.api.raftpb.EntryType;
import io.lodestone.api.raftpb.HardState;
import io.lodestone.api.raftpb.SnapshotMetadata;
import io.lodestone.api.walpb.Snapshot;
import io.lodestone.etcdfile.db.MemberJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.zip.CRC32C;

/**
 * Creates the Raft log of a new cluster that has just agreed on its members. For {@code n} members,
 * the log has one configuration change each, all committed in term 1, and a snapshot after them at
 * index {@code n}. With a snapshot at a higher index, it is the log of a member that has received
 * that snapshot from a leader. Immutable.
 */
public final class NewClusterLog {
  /** The term of everything in a fresh log. */
  public static final long TERM = 1;

  public static final String WAL_FILE = "0000000000000000-0000000000000000.wal";

  private final ClusterId clusterId;
  private final List<Member> members;
  private final long index;
  private final List<Entry> tail;

  /** Takes the members with their ids and peer URLs, sorted by id as unsigned numbers. */
  public NewClusterLog(ClusterId clusterId, List<Member> members) {
    this(clusterId, members, 0);
  }

  /** The same with the snapshot at {@code index}, if that is above the number of members. */
  NewClusterLog(ClusterId clusterId, List<Member> members, long index) {
    this(clusterId, members, index, List.of());
  }

  /**
   * The same with committed entries after the snapshot, which each member applies at its first
   * start.
   *
   * @param tail entries without index and term
   */
  public NewClusterLog(ClusterId clusterId, List<Member> members, long index, List<Entry> tail) {
    this.tail = List.copyOf(tail);
    this.index = Math.max(index, members.size());
    this.clusterId = clusterId;
    this.members = List.copyOf(members);
  }

  /** The log index of the snapshot, up to which everything counts as applied. */
  public long index() {
    return index;
  }

  public String snapshotFile() {
    return String.format(Locale.ROOT, "%016x-%016x.snap", TERM, index());
  }

  /** The WAL file of one member; only the metadata record differs between members. */
  public byte[] wal(long memberId) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      writeWal(new WalWriter(bytes), memberId);
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory", e);
    }
    return bytes.toByteArray();
  }

  private void writeWal(WalWriter wal, long memberId) throws IOException {
    wal.write(
        RecordType.METADATA,
        Metadata.newBuilder().setNodeID(memberId).setClusterID(clusterId.value()).build());
    wal.write(RecordType.SNAPSHOT, Snapshot.newBuilder().setIndex(0).setTerm(0).build());
    for (int i = 0; i < members.size(); i++) {
      wal.write(RecordType.ENTRY, additionOf(members.get(i), i + 1));
    }
    wal.write(RecordType.STATE, committedUpTo(index));
    wal.write(
        RecordType.SNAPSHOT,
        Snapshot.newBuilder().setIndex(index()).setTerm(TERM).setConfState(confState()).build());
    long last = index;
    for (Entry entry : tail) {
      wal.write(RecordType.ENTRY, entry.toBuilder().setTerm(TERM).setIndex(++last).build());
    }
    if (last > index) {
      wal.write(RecordType.STATE, committedUpTo(last));
    }
  }

  private HardState committedUpTo(long commit) {
    return HardState.newBuilder()
        .setTerm(TERM)
        .setVote(members.get(0).getID())
        .setCommit(commit)
        .build();
  }

  private static Entry additionOf(Member member, long index) {
    ConfChange change =
        ConfChange.newBuilder()
            .setId(0)
            .setType(ConfChangeType.ConfChangeAddNode)
            .setNodeId(member.getID())
            .setContext(ByteString.copyFromUtf8(MemberJson.encode(member)))
            .build();
    return Entry.newBuilder()
        .setType(EntryType.EntryConfChange)
        .setTerm(TERM)
        .setIndex(index)
        .setData(change.toByteString())
        .build();
  }

  private ConfState confState() {
    ConfState.Builder state = ConfState.newBuilder().setAutoLeave(false);
    members.forEach(member -> state.addVoters(member.getID()));
    return state.build();
  }

  /**
   * The .snap file: the same for all members. Its data is the v2 store, where 3.4 reads members.
   */
  public byte[] snapshot() {
    byte[] data = raftSnapshot(index(), TERM).toByteArray();
    CRC32C crc = new CRC32C();
    crc.update(data);
    return io.lodestone.api.snappb.Snapshot.newBuilder()
        .setCrc((int) crc.getValue())
        .setData(ByteString.copyFrom(data))
        .build()
        .toByteArray();
  }

  /** A Raft snapshot of these members at another position, as a leader sends it with a database. */
  public io.lodestone.api.raftpb.Snapshot raftSnapshot(long index, long term) {
    return io.lodestone.api.raftpb.Snapshot.newBuilder()
        .setData(ByteString.copyFromUtf8(V2Store.json(members)))
        .setMetadata(
            SnapshotMetadata.newBuilder().setConfState(confState()).setIndex(index).setTerm(term))
        .build();
  }

  /**
   * etcd's v2 store as the JSON of a .snap file, holding nothing but the members: {@code
   * /0/members/<id>/raftAttributes} = {@code {"peerURLs":[...]}}.
   */
  private static final class V2Store {
    private static final int EVENT_HISTORY_CAPACITY = 1000;
    private static final String NEVER = "\"ExpireTime\":\"0001-01-01T00:00:00Z\"";

    private V2Store() {}

    static String json(List<Member> members) {
      String root =
          directory(
              "/", 0, child("0", cluster(members)) + "," + child("1", directory("/1", 0, "")));
      return "{\"Root\":"
          + root
          + ",\"WatcherHub\":{\"EventHistory\":{\"Queue\":{\"Events\":"
          + Collections.nCopies(EVENT_HISTORY_CAPACITY, "null").toString().replace(" ", "")
          + ",\"Size\":0,\"Front\":0,\"Back\":0,\"Capacity\":"
          + EVENT_HISTORY_CAPACITY
          + "},\"StartIndex\":0,\"LastIndex\":0}},\"CurrentIndex\":"
          + members.size()
          + ",\"Stats\":{},\"CurrentVersion\":2}";
    }

    private static String cluster(List<Member> members) {
      StringJoiner children = new StringJoiner(",");
      for (int i = 0; i < members.size(); i++) {
        String id = Long.toHexString(members.get(i).getID());
        children.add(child(id, member("/0/members/" + id, members.get(i), i + 1)));
      }
      return directory("/0", 0, child("members", directory("/0/members", 1, children.toString())));
    }

    private static String member(String path, Member member, int index) {
      String urls = "{\"peerURLs\":" + MemberJson.array(member.getPeerURLsList()) + "}";
      String children = value(path, "raftAttributes", index, urls);
      if (member.getClientURLsCount() > 0) {
        String announced =
            "{\"name\":"
                + MemberJson.string(member.getName())
                + ",\"clientURLs\":"
                + MemberJson.array(member.getClientURLsList())
                + "}";
        children += "," + value(path, "attributes", index, announced);
      }
      return directory(path, index, children);
    }

    private static String value(String parent, String name, int index, String value) {
      return child(
          name,
          head(parent + "/" + name, index)
              + ",\"Value\":"
              + MemberJson.string(value)
              + ",\"Children\":null}");
    }

    private static String directory(String path, int index, String children) {
      return head(path, index) + ",\"Value\":\"\",\"Children\":{" + children + "}}";
    }

    private static String head(String path, int index) {
      return "{\"Path\":"
          + MemberJson.string(path)
          + ",\"CreatedIndex\":"
          + index
          + ",\"ModifiedIndex\":"
          + index
          + ","
          + NEVER;
    }

    private static String child(String name, String node) {
      return MemberJson.string(name) + ":" + node;
    }
  }
}
