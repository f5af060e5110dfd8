package io.lodestone.restore.recover;

import com.google.common.base.Verify;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.repository.notes.MemberList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A simulated etcd cluster: what its majority has agreed on. Confined to its simulation. */
public final class ModelCluster {
  /** One member's data directory. It stays the same object wherever its files are moved. */
  public static final class Copy {
    public final ModelCluster cluster;
    public final long memberId;
    ModelData data;
    long term = 1;
    public long index;
    public boolean corrupt;

    /** Whether etcd exits at each start on these files, although they pass every check. */
    public boolean crashesAtStart;

    /** How often etcd has opened these files. */
    long opened;

    /** Whether it lacks entries that its member has acknowledged. */
    boolean lostEntries;

    /** Whether a recovery has written it, and it has not been part of a quorum since. */
    boolean isRestored;

    public Copy(ModelCluster cluster, long memberId, ModelData data) {
      this.cluster = cluster;
      this.memberId = memberId;
      this.data = data;
    }

    boolean exitsAtStart() {
      return corrupt || crashesAtStart || !cluster.members.containsKey(memberId);
    }

    /** Returns an action that takes the files back to their present state. */
    public Runnable checkpoint() {
      ModelData earlier = data;
      long earlierIndex = index;
      return () -> {
        data = earlier;
        lostEntries = index > earlierIndex;
        index = earlierIndex;
      };
    }
  }

  public final long id;
  public final Map<Long, MemberList.Entry> members = new LinkedHashMap<>();

  /** The last log index that each member has acknowledged to the present leader. */
  final Map<Long, Long> acknowledged = new HashMap<>();

  ModelData initial;
  private boolean hasAdmitted;
  private final boolean sharesAddress;
  public ModelData committed;
  long term = 1;
  long index;
  public boolean fenced;
  boolean hasLeader;

  /** Whether it has ever had a leader. */
  boolean hasServed;

  ModelCluster(long id, ModelData committed, boolean sharesAddress) {
    this.id = id;
    this.initial = committed;
    this.sharesAddress = sharesAddress;
    this.committed = committed;
  }

  /** Several plans can name one cluster. Its data are those of the first member in its quorum. */
  void admit(Copy copy) {
    if (copy.isRestored && !hasAdmitted) {
      initial = copy.data;
      committed = copy.data;
    }
    Verify.verify(
        !copy.isRestored || initial.equals(copy.data), "members start with different data");
    hasAdmitted = true;
    copy.isRestored = false;
  }

  public void addMember(long memberId, String name, boolean learner) {
    members.put(
        memberId,
        new MemberList.Entry(
            Long.toHexString(memberId),
            learner ? "" : name,
            List.of(SimulatedMachine.peerUrl(name)),
            learner ? List.of() : clientUrls(name),
            learner));
    index++;
  }

  public void addUnstartedVoter(long memberId, String name) {
    members.put(
        memberId,
        new MemberList.Entry(
            Long.toHexString(memberId),
            "",
            List.of(SimulatedMachine.peerUrl(name)),
            List.of(),
            false));
  }

  private List<String> clientUrls(String name) {
    return sharesAddress
        ? List.of(SimulatedMachine.sharedUrl(name), SimulatedMachine.clientUrl(name))
        : List.of(SimulatedMachine.clientUrl(name));
  }

  void changeUsers() {
    committed = committed.withChangedUsers();
    index++;
  }

  /** Whether the leader counts on entries that the copy lacks, so that its member panics. */
  boolean expectsMoreOf(Copy copy) {
    return hasLeader && acknowledged.getOrDefault(copy.memberId, 0L) > copy.index;
  }

  public void write(int number) {
    committed = committed.with(number);
    index++;
  }

  public List<Member> memberRows() {
    return members.entrySet().stream()
        .map(
            member ->
                Member.newBuilder()
                    .setID(member.getKey())
                    .setName(member.getValue().name())
                    .addAllPeerURLs(member.getValue().peerUrls())
                    .addAllClientURLs(member.getValue().clientUrls())
                    .setIsLearner(member.getValue().learner())
                    .build())
        .toList();
  }

  public List<MemberList.Entry> memberList() {
    return List.copyOf(members.values());
  }

  long voterCount() {
    return members.values().stream().filter(member -> !member.learner()).count();
  }

  boolean votes(Copy copy) {
    MemberList.Entry member = members.get(copy.memberId);
    return member != null && !member.learner();
  }

  @Override
  public String toString() {
    return "cluster " + Long.toHexString(id);
  }
}
