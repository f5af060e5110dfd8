package io.lodestone.restore.recover;

import io.lodestone.repository.MemberList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A simulated etcd cluster: what its majority has agreed on. Confined to its simulation. */
final class ModelCluster {
  /** One member's data directory. It stays the same object wherever its files are moved. */
  static final class Copy {
    final ModelCluster cluster;
    final long memberId;
    ModelData data;
    long term = 1;
    long index;
    boolean corrupt;

    Copy(ModelCluster cluster, long memberId, ModelData data) {
      this.cluster = cluster;
      this.memberId = memberId;
      this.data = data;
    }
  }

  final long id;
  final Map<Long, MemberList.Entry> members = new LinkedHashMap<>();
  ModelData committed;
  long term = 1;
  long index;
  boolean fenced;
  boolean hasLeader;

  /** Whether it has ever had a leader. */
  boolean hasServed;

  ModelCluster(long id, ModelData committed) {
    this.id = id;
    this.committed = committed;
  }

  void addMember(long memberId, String name, boolean learner) {
    members.put(
        memberId,
        new MemberList.Entry(
            Long.toHexString(memberId),
            learner ? "" : name,
            List.of(SimulatedMachine.peerUrl(name)),
            learner ? List.of() : List.of(SimulatedMachine.clientUrl(name)),
            learner));
    index++;
  }

  void write(int number) {
    committed = committed.with(number);
    index++;
  }

  List<MemberList.Entry> memberList() {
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
