package io.lodestone.mvcc.members;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.etcdserverpb.Attributes;
import io.lodestone.api.etcdserverpb.ClusterMemberAttrSetRequest;
import io.lodestone.api.etcdserverpb.DowngradeInfoSetRequest;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.Request;
import io.lodestone.mvcc.rocks.ColumnFamily;
import io.lodestone.mvcc.rocks.Cursor;
import io.lodestone.mvcc.rocks.Rows;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the members of the cluster by their ids, the ids of removed members, and the cluster's
 * version. Any thread may read the table; only the apply thread changes it.
 */
public final class MemberTable {
  private static final ByteString VERSION = ByteString.copyFromUtf8("clusterVersion");
  private static final ByteString DOWNGRADE = ByteString.copyFromUtf8("downgrade");

  private final Map<Long, Member> members = new ConcurrentSkipListMap<>(Long::compareUnsigned);
  private final Set<Long> removed = new ConcurrentSkipListSet<>(Long::compareUnsigned);
  private volatile Optional<String> version = Optional.empty();
  private volatile Optional<String> downgradeTarget = Optional.empty();

  /** Receives changed rows. */
  @FunctionalInterface
  public interface RowSink {
    void put(ColumnFamily family, ByteString key, ByteString value);
  }

  /** Replaces the content of the table by the stored rows. */
  public void load(Rows rows) {
    Set<Long> present = new HashSet<>();
    Set<Long> gone = new HashSet<>();
    try (Cursor cursor = rows.from(ColumnFamily.MEMBERS, ByteString.EMPTY)) {
      while (cursor.next()) {
        load(cursor.key(), cursor.value(), present, gone);
      }
    }
    members.keySet().retainAll(present);
    removed.retainAll(gone);
    version = rows.get(ColumnFamily.CLUSTER, VERSION).map(ByteString::toStringUtf8);
    downgradeTarget =
        rows.get(ColumnFamily.CLUSTER, DOWNGRADE)
            .map(ByteString::toStringUtf8)
            .filter(target -> !target.isEmpty());
  }

  private void load(ByteString key, ByteString value, Set<Long> present, Set<Long> gone) {
    try {
      long id = key.asReadOnlyByteBuffer().getLong();
      if (value.isEmpty()) {
        gone.add(id);
        removed.add(id);
      } else {
        present.add(id);
        members.put(id, Member.parseFrom(value));
      }
    } catch (InvalidProtocolBufferException | BufferUnderflowException e) {
      throw new CorruptDataException(
          "a stored member cannot be read",
          "check the disk; restore this data directory from a backup",
          e);
    }
  }

  /** All members, in ascending order of their ids as unsigned numbers. */
  public List<Member> all() {
    return List.copyOf(members.values());
  }

  /** Whether there is a member {@code id} that has no vote. */
  public boolean isLearner(long id) {
    return members.getOrDefault(id, Member.getDefaultInstance()).getIsLearner();
  }

  /** Ids that were in use and must not be used again. */
  public Set<Long> removed() {
    return Set.copyOf(removed);
  }

  /** The cluster's version, for example {@code 3.5.0}; empty until a leader has set it. */
  public Optional<String> clusterVersion() {
    return version;
  }

  public void apply(MemberChange change, RowSink rows) {
    if (change instanceof MemberChange.Present present) {
      put(present.member(), rows);
    } else if (change instanceof MemberChange.Removed gone) {
      members.remove(gone.id());
      removed.add(gone.id());
      rows.put(ColumnFamily.MEMBERS, key(gone.id()), ByteString.EMPTY);
    }
  }

  private void put(Member member, RowSink rows) {
    members.put(member.getID(), member);
    rows.put(ColumnFamily.MEMBERS, key(member.getID()), member.toByteString());
  }

  /** Applies the name and client URLs that a member has published; ignores an unknown member. */
  public void apply(ClusterMemberAttrSetRequest request, RowSink rows) {
    Optional<Member> known = Optional.ofNullable(members.get(request.getMemberID()));
    known.ifPresent(
        member ->
            put(
                member.toBuilder()
                    .setName(request.getMemberAttributes().getName())
                    .clearClientURLs()
                    .addAllClientURLs(request.getMemberAttributes().getClientUrlsList())
                    .build(),
                rows));
  }

  /** Applies a request of the v2 API, as members up to 3.5 write it. */
  public void apply(Request request, RowSink rows) {
    V2Request.apply(request, this, rows);
  }

  public void setVersion(String next, RowSink rows) {
    version = Optional.of(next);
    rows.put(ColumnFamily.CLUSTER, VERSION, ByteString.copyFromUtf8(next));
  }

  public void apply(DowngradeInfoSetRequest request, RowSink rows) {
    downgradeTarget = request.getEnabled() ? Optional.of(request.getVer()) : Optional.empty();
    rows.put(ColumnFamily.CLUSTER, DOWNGRADE, ByteString.copyFromUtf8(downgradeTarget.orElse("")));
  }

  private static ByteString key(long id) {
    return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(id).flip());
  }

  /**
   * The requests of the v2 API that members up to 3.5 still write into Raft's log: {@code PUT
   * /0/members/<id in hex>/attributes} with a JSON of name and client URLs, and {@code PUT
   * /0/version} with the version. All other requests of v2 are ignored.
   */
  private static final class V2Request {
    private static final Logger LOG = LoggerFactory.getLogger(V2Request.class);
    private static final Pattern ATTRIBUTES =
        Pattern.compile("/0/members/([0-9a-f]{1,16})/attributes");
    private static final String VERSION = "/0/version";
    private static final int HEX = 16;

    private V2Request() {}

    static void apply(Request request, MemberTable members, MemberTable.RowSink rows) {
      Matcher attributes = ATTRIBUTES.matcher(request.getPath());
      if (!request.getMethod().equals("PUT")) {
        return;
      }
      if (request.getPath().equals(VERSION)) {
        members.setVersion(request.getVal(), rows);
      } else if (attributes.matches()) {
        apply(Long.parseUnsignedLong(attributes.group(1), HEX), request.getVal(), members, rows);
      }
    }

    private static void apply(long id, String json, MemberTable members, MemberTable.RowSink rows) {
      try {
        Member.Builder published = Member.newBuilder();
        JsonFormat.parser().ignoringUnknownFields().merge(json, published);
        Attributes.Builder attributes =
            Attributes.newBuilder()
                .setName(published.getName())
                .addAllClientUrls(published.getClientURLsList());
        members.apply(
            ClusterMemberAttrSetRequest.newBuilder()
                .setMemberID(id)
                .setMemberAttributes(attributes)
                .build(),
            rows);
      } catch (InvalidProtocolBufferException e) {
        LOG.atWarn()
            .addKeyValue("member", Long.toHexString(id))
            .log("ignored unreadable attributes");
      }
    }
  }
}
