package io.lodestone.client.members;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberStatus;
import io.lodestone.client.UnavailableException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Changes the members of one cluster. Each method makes one attempt, and does nothing if the change
 * has been made already. It fails in a way that {@link MemberRetry} knows if the cluster is not
 * ready. Thread-safe.
 */
public record MemberChanges(MemberCalls cluster) {
  /** Changes members through a connection, which the caller closes. */
  public static MemberChanges of(EtcdConnection connection) {
    return new MemberChanges(new RemoteMemberCalls(connection));
  }

  /** Returns a reason to try again later. */
  public static UnavailableException notReady(String reason) {
    return new UnavailableException(reason, "check the members", /* neverSent= */ true, null);
  }

  /** All members, as a voter knows them that is up to date. Needs a quorum. */
  public List<Member> list() {
    String reason = "";
    for (Endpoint endpoint : cluster.endpoints()) {
      try {
        if (!votingStatus(endpoint).getIsLearner()) {
          return cluster.list(endpoint);
        }
      } catch (LodestoneException e) {
        if (!UnavailableException.isAbsence(e)) {
          throw e;
        }
        reason = ": " + e.getMessage();
      }
    }
    throw notReady("no member answers with a quorum" + reason);
  }

  /** Asks every endpoint. Fails if one refuses the question. */
  public ClusterSurvey survey() {
    return askAll().requireNoRefusal();
  }

  private ClusterSurvey askAll() {
    return ClusterSurvey.of(List.of(), cluster.endpoints(), cluster::status);
  }

  /**
   * The ids of the voters that are in touch with the leader and have caught up, by endpoint order.
   */
  public List<Long> servingVoters() {
    return ClusterSurvey.of(List.of(), cluster.endpoints(), this::votingStatus)
        .requireNoRefusal()
        .answers()
        .stream()
        .filter(answer -> !answer.isLearner())
        .map(MemberStatus::id)
        .toList();
  }

  /** A voter's status counts only after a linearizable read, which also brings it up to date. */
  private StatusResponse votingStatus(Endpoint endpoint) {
    StatusResponse status = cluster.status(endpoint);
    if (!status.getIsLearner()) {
      long unused = cluster.revision(endpoint);
    }
    return status;
  }

  /** Fails unless the leader answers at an endpoint. */
  public MemberStatus leader() {
    return survey().leader().orElseThrow(MemberChanges::noLeader);
  }

  /** Returns the learner with these peer URLs. */
  public Member addLearner(List<String> peerUrls) {
    return add(peerUrls, Member::getIsLearner, at -> cluster.addLearner(at, peerUrls));
  }

  /** Returns the voter with these peer URLs, which has not started yet. */
  public Member addVoter(List<String> peerUrls) {
    return add(
        peerUrls,
        member -> !member.getIsLearner() && member.getName().isEmpty(),
        at -> cluster.addVoter(at, peerUrls));
  }

  /**
   * @param isAdded recognizes the member if the answer to an earlier request was lost
   */
  private Member add(
      List<String> peerUrls, Predicate<Member> isAdded, Function<Endpoint, Member> request) {
    try {
      return list().stream()
          .filter(member -> isAdded.test(member) && member.getPeerURLsList().containsAll(peerUrls))
          .findFirst()
          .orElseGet(() -> request.apply(recipient(askAll())));
    } catch (StoreException e) {
      // etcd derives the id from the peer URLs and the current second.
      if (e.code() == ErrorCode.MEMBER_NOT_FOUND || e.code() == ErrorCode.MEMBER_EXISTS) {
        throw notReady("the new member would get the id of another one");
      }
      throw e;
    }
  }

  /** Makes a learner a voter. */
  public void promote(long id) {
    if (list().stream().noneMatch(member -> member.getID() == id && !member.getIsLearner())) {
      ClusterSurvey survey = askAll();
      // A follower of etcd forwards a promotion without the caller's login, so wait for a leader
      // that may be one of the silent endpoints.
      if (survey.leader().isEmpty()) {
        survey.requireAll();
      }
      cluster.promote(recipient(survey), id);
    }
  }

  public void remove(long id) {
    try {
      if (list().stream().anyMatch(member -> member.getID() == id)) {
        cluster.remove(recipient(askAll()), id);
      }
    } catch (StoreException e) {
      // An earlier request, whose answer was lost, may have been committed since the list.
      if (e.code() != ErrorCode.MEMBER_NOT_FOUND) {
        throw e;
      }
    }
  }

  /** The leader's endpoint. If the leader has not answered, that of a voter that forwards to it. */
  private static Endpoint recipient(ClusterSurvey survey) {
    Optional<MemberStatus> found =
        survey
            .leader()
            .or(
                () ->
                    survey.answers().stream()
                        .filter(one -> one.hasLeader() && !one.isLearner())
                        .filter(one -> !survey.reaches(one.status().getLeader()))
                        .findFirst());
    if (found.isEmpty()) {
      // A refusal counts only now: the member that refuses may be the one to be removed.
      survey.requireNoRefusal();
      throw noLeader();
    }
    return found.get().endpoint();
  }

  private static UnavailableException noLeader() {
    return notReady("the cluster has no leader");
  }
}
