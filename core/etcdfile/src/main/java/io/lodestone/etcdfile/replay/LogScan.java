package io.lodestone.etcdfile.replay;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lodestone.api.etcdserverpb.ClusterMemberAttrSetRequest;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.Request;
import io.lodestone.api.raftpb.ConfChange;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.auth.AuthStore;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.db.ItemReader;
import io.lodestone.etcdfile.db.MemberJson;
import io.lodestone.etcdfile.wal.LogEntries;
import io.lodestone.revisions.StreamItem.AlarmState;
import io.lodestone.revisions.StreamItem.MemberState;
import io.lodestone.revisions.StreamItem.SideState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a member's Raft log for the first time, before the entries are applied. Finds the keys that
 * the entries may touch, and the final users, roles, alarms and members. The base already has these
 * in their final state, since the changes after it cannot report them. Confined to one thread.
 */
final class LogScan implements EntryDispatcher.Visitor {
  /** Where a member of etcd 3.4 or 3.5 publishes its name. */
  static final Pattern V2_ATTRIBUTES = Pattern.compile("/0/members/([0-9a-f]{1,16})/attributes");

  private static final String V2_CLUSTER_VERSION = "/0/version";

  private final TouchedKeys touched = new TouchedKeys();
  private final AuthStore auth;
  private final ReplayedAlarms alarms = new ReplayedAlarms();
  private final ReplayedMembers members = new ReplayedMembers();
  private String clusterVersion;
  private long requests;

  private LogScan(String clusterVersion) {
    this.clusterVersion = clusterVersion;
    this.auth = AuthReplay.store(() -> ApplyRules.of(this.clusterVersion));
  }

  static LogScan of(EtcdDatabase database, String clusterVersion, LogEntries entries)
      throws IOException {
    LogScan survey = new LogScan(clusterVersion);
    survey.load(database);
    for (Optional<Entry> entry = entries.next(); entry.isPresent(); entry = entries.next()) {
      EntryDispatcher.visit(entry.get(), survey);
    }
    return survey;
  }

  private void load(EtcdDatabase database) throws IOException {
    ItemReader<SideState> states = database.nonKeyStateExceptLeases();
    for (Optional<SideState> state = states.next(); state.isPresent(); state = states.next()) {
      auth.load(state.get());
      if (state.get() instanceof AlarmState alarm) {
        alarms.raise(alarm.alarm());
      } else if (state.get() instanceof MemberState member) {
        members.add(member.member());
      }
    }
    auth.loaded();
    if (auth.view().enabled()) {
      touched.permissionsMatter();
    }
  }

  @Override
  public void request(InternalRaftRequest request) throws IOException {
    requests++;
    touched.add(request);
    if (AuthStore.isAuthRequest(request)) {
      AuthReplay.apply(auth, request, lease -> List.of());
    }
    if (request.hasAlarm()) {
      alarms.apply(request.getAlarm());
    }
    if (request.hasClusterVersionSet()) {
      clusterVersion = request.getClusterVersionSet().getVer();
    }
    if (request.hasClusterMemberAttrSet()) {
      members.apply(request.getClusterMemberAttrSet());
    }
  }

  @Override
  public void v2Request(Request request) throws InvalidProtocolBufferException {
    if (request.getPath().equals(V2_CLUSTER_VERSION)) {
      clusterVersion = request.getVal();
    }
    members.apply(request);
  }

  @Override
  public void confChange(ConfChange change) throws InvalidProtocolBufferException {
    members.apply(change);
  }

  TouchedKeys touched() {
    return touched;
  }

  /**
   * The version that the cluster agrees on after the last entry, for example {@code 3.5.0}; or
   * empty.
   */
  String clusterVersion() {
    return clusterVersion;
  }

  /** Whether any request of the v3 API was seen. */
  boolean isEmpty() {
    return requests == 0;
  }

  /** Auth, users, roles, alarms and members as they are after the last entry. */
  List<SideState> finalSideState() {
    List<SideState> all = new ArrayList<>(auth.sideState());
    alarms.raised().stream().map(AlarmState::new).forEach(all::add);
    members.all().stream().map(MemberState::new).forEach(all::add);
    return all;
  }

  /** Tracks the members of a cluster while its Raft log is read. Confined to one thread. */
  private static final class ReplayedMembers {
    private static final int HEX = 16;

    private final Map<Long, Member> members = new TreeMap<>(Long::compareUnsigned);

    void add(Member member) {
      members.put(member.getID(), member);
    }

    List<Member> all() {
      return List.copyOf(members.values());
    }

    void apply(ConfChange change) throws InvalidProtocolBufferException {
      long id = change.getNodeId();
      switch (change.getType()) {
        case ConfChangeAddNode -> {
          Member member = MemberJson.decode(id, change.getContext());
          add(members.getOrDefault(id, member).toBuilder().setIsLearner(false).build());
        }
        case ConfChangeAddLearnerNode ->
            add(MemberJson.decode(id, change.getContext()).toBuilder().setIsLearner(true).build());
        case ConfChangeUpdateNode -> {
          Member member = MemberJson.decode(id, change.getContext());
          Optional.ofNullable(members.get(id))
              .ifPresent(
                  known ->
                      add(
                          known.toBuilder()
                              .clearPeerURLs()
                              .addAllPeerURLs(member.getPeerURLsList())
                              .build()));
        }
        case ConfChangeRemoveNode -> members.remove(id);
      }
    }

    /**
     * Applies the name and client URLs that a member has published. etcd 3.6 writes such requests,
     * and 3.5 does once the cluster has agreed to it.
     */
    void apply(ClusterMemberAttrSetRequest request) {
      setAttributes(
          request.getMemberID(),
          request.getMemberAttributes().getName(),
          request.getMemberAttributes().getClientUrlsList());
    }

    /**
     * The same for a write to the v2 store, as by etcd 3.4 and 3.5. Other v2 requests are ignored.
     */
    void apply(Request request) throws InvalidProtocolBufferException {
      Matcher path = V2_ATTRIBUTES.matcher(request.getPath());
      if (path.matches()) {
        long id = Long.parseUnsignedLong(path.group(1), HEX);
        Member member = MemberJson.decode(id, ByteString.copyFromUtf8(request.getVal()));
        setAttributes(id, member.getName(), member.getClientURLsList());
      }
    }

    private void setAttributes(long id, String name, List<String> clientUrls) {
      Optional.ofNullable(members.get(id))
          .ifPresent(
              known ->
                  add(
                      known.toBuilder()
                          .setName(name)
                          .clearClientURLs()
                          .addAllClientURLs(clientUrls)
                          .build()));
    }
  }
}
