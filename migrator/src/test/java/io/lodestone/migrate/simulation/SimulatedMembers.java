package io.lodestone.migrate.simulation;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.SimulatedFailures;
import io.lodestone.client.members.MemberCalls;
import io.lodestone.etcdfile.member.MemberSpec;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The membership of an etcd cluster; see {@link MembershipContractTest}. It acts as with {@code
 * --strict-reconfig-check=false}, so only the migration protects the quorum. A member's name is the
 * host of its URLs. Confined to one thread.
 */
@NullMarked
final class SimulatedMembers implements MemberCalls {
  private final List<Endpoint> endpoints;
  private final Map<String, Member> members = new LinkedHashMap<>();
  private final Set<String> started = new HashSet<>();
  private final Set<String> down = new HashSet<>();
  private String leader;
  private long lastId;

  SimulatedMembers(List<String> founders, List<String> others) {
    endpoints =
        Stream.concat(founders.stream(), others.stream())
            .map(name -> new Endpoint(name, 2379, false))
            .toList();
    for (String name : founders) {
      members.put(name, newMember(name).setName(name).build());
      started.add(name);
    }
    leader = founders.get(0);
  }

  static MemberSpec spec(String name) {
    return new MemberSpec(name, List.of("http://" + name + ":2380"));
  }

  private Member.Builder newMember(String name) {
    return Member.newBuilder().setID(++lastId).addAllPeerURLs(spec(name).peerUrls());
  }

  Set<String> names() {
    return members.keySet();
  }

  void start(String name) {
    members.put(name, member(name).toBuilder().setName(name).build());
    started.add(name);
  }

  /** Stops a member whose machine keeps running. */
  void stop(String name) {
    started.remove(name);
  }

  void crash(String machine) {
    down.add(machine);
  }

  void reboot(String machine) {
    down.remove(machine);
  }

  boolean isDown(String machine) {
    return down.contains(machine);
  }

  boolean isRunning(String name) {
    return members.containsKey(name) && started.contains(name) && !isDown(name);
  }

  private List<String> voters() {
    return names().stream().filter(name -> !member(name).getIsLearner()).toList();
  }

  boolean hasQuorum() {
    List<String> voters = voters();
    return voters.stream().filter(this::isRunning).count() > voters.size() / 2;
  }

  /** Holds an election if the leader is gone. Returns 0 without a quorum. */
  long leaderId() {
    if (!hasQuorum()) {
      return 0;
    }
    if (!isRunning(leader)) {
      leader = voters().stream().filter(this::isRunning).findFirst().orElseThrow();
    }
    return member(leader).getID();
  }

  private Member member(String name) {
    return Objects.requireNonNull(members.get(name), name);
  }

  private String nameOf(long id) {
    return names().stream()
        .filter(name -> member(name).getID() == id)
        .findFirst()
        .orElseThrow(() -> new StoreException(ErrorCode.MEMBER_NOT_FOUND));
  }

  private Member reach(Endpoint endpoint) {
    if (!isRunning(endpoint.host())) {
      throw SimulatedFailures.refused("calling " + endpoint);
    }
    return member(endpoint.host());
  }

  private void reachQuorum(Endpoint endpoint) {
    require(!reach(endpoint).getIsLearner(), ErrorCode.NOT_SUPPORTED_FOR_LEARNER);
    require(hasQuorum(), ErrorCode.NO_LEADER);
  }

  private static void require(boolean condition, ErrorCode otherwise) {
    if (!condition) {
      throw new StoreException(otherwise);
    }
  }

  @Override
  public List<Endpoint> endpoints() {
    return endpoints;
  }

  @Override
  public StatusResponse status(Endpoint endpoint) {
    Member member = reach(endpoint);
    StatusResponse.Builder status =
        StatusResponse.newBuilder()
            .setVersion("3.5.30")
            .setIsLearner(member.getIsLearner())
            .setLeader(leaderId());
    status.getHeaderBuilder().setMemberId(member.getID()).setRevision(1);
    return status.build();
  }

  @Override
  public long revision(Endpoint endpoint) {
    reachQuorum(endpoint);
    return 1;
  }

  @Override
  public List<Member> list(Endpoint endpoint) {
    require(!reach(endpoint).getIsLearner(), ErrorCode.NOT_SUPPORTED_FOR_LEARNER);
    return List.copyOf(members.values());
  }

  @Override
  public Member addLearner(Endpoint endpoint, List<String> peerUrls) {
    reachQuorum(endpoint);
    String name = Endpoint.parse(peerUrls.get(0)).host();
    require(!members.containsKey(name), ErrorCode.PEER_URL_EXISTS);
    require(voters().size() == members.size(), ErrorCode.TOO_MANY_LEARNERS);
    members.put(name, newMember(name).setIsLearner(true).build());
    return member(name);
  }

  @Override
  public Member addVoter(Endpoint leader, List<String> peerUrls) {
    throw new AssertionError("a migration adds only learners");
  }

  @Override
  public void promote(Endpoint endpoint, long id) {
    reachQuorum(endpoint);
    String name = nameOf(id);
    require(member(name).getIsLearner(), ErrorCode.MEMBER_NOT_LEARNER);
    // etcd looks only at the learner's log, and not at whether it still runs.
    require(started.contains(name), ErrorCode.LEARNER_NOT_READY);
    members.put(name, member(name).toBuilder().setIsLearner(false).build());
  }

  @Override
  public void remove(Endpoint endpoint, long id) {
    reachQuorum(endpoint);
    members.remove(nameOf(id));
  }

  @Override
  public void moveLeader(Endpoint endpoint, long successor) {
    require(reach(endpoint).getID() == leaderId(), ErrorCode.NOT_LEADER);
    String name = nameOf(successor);
    require(!member(name).getIsLearner(), ErrorCode.BAD_LEADER_TRANSFEREE);
    if (!isRunning(name)) {
      throw SimulatedFailures.timedOut("moving the leader");
    }
    leader = name;
  }
}
