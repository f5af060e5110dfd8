package io.lodestone.backup;

import com.google.common.collect.Sets;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberStatus;
import io.lodestone.repository.divergence.MemberFindings;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which voters still have the backup's last change. A member that has lost writes looks like a
 * restored cluster, until the others are asked. Costs a few reads at any size. Immutable.
 *
 * @param voters the ids of all voters
 * @param continuing those that have the change
 * @param contradicting those that lack it
 * @param unsure those that can be reached, but serve no read now
 */
@NullMarked
record HistoryVote(
    Set<Long> voters, Set<Long> continuing, Set<Long> contradicting, Set<Long> unsure) {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryVote.class);

  /** What has suggested that the history has changed. */
  enum Evidence {
    READ,
    WATCH
  }

  /** Asks the voters that are not excluded, each through a connection to it alone. */
  static HistoryVote take(EtcdConnection cluster, MemberFindings known, LogEnd end)
      throws InterruptedException {
    ClusterSurvey survey = Voters.surveyMajority(cluster);
    Set<Long> continuing = new HashSet<>();
    Set<Long> contradicting = new HashSet<>();
    Set<Long> unsure = new HashSet<>();
    for (MemberStatus voter : survey.reachable()) {
      if (known.excludes(voter.id())) {
        continue;
      }
      try (EtcdConnection member = cluster.pinned(voter.endpoint(), voter.id())) {
        (end.isContinuedBy(member) ? continuing : contradicting).add(voter.id());
      } catch (LodestoneException e) {
        LOG.atWarn()
            .addKeyValue("member", voter.endpoint())
            .addKeyValue("reason", FailureText.reason(e))
            .log("cannot ask a member for the backup's last change");
        unsure.add(voter.id());
      }
    }
    return new HistoryVote(
        survey.voterIds(), Set.copyOf(continuing), Set.copyOf(contradicting), Set.copyOf(unsure));
  }

  /**
   * Whether the timeline may end. If every voter has the change, the member whose read lacked it
   * has caught up since. Only a watch can see a break that reads cannot show, such as a jump of the
   * revision.
   */
  boolean allowsNewTimeline(Evidence evidence) {
    return 2 * contradicting.size() > voters.size()
        || (evidence == Evidence.WATCH && continuing.equals(voters))
        || (continuing.isEmpty() && unsure.isEmpty());
  }

  /**
   * Whether all that answer lack the change, but are no majority, even with the excluded voters.
   * Their reads needed a quorum, so other voters are running out of reach.
   */
  boolean isInconclusive(MemberFindings known) {
    long excluded = voters.stream().filter(known::excludes).count();
    return continuing.isEmpty()
        && unsure.isEmpty()
        && !contradicting.isEmpty()
        && 2 * (contradicting.size() + excluded) <= voters.size();
  }

  /** The voters that the next stream must avoid in order to continue the timeline. */
  Set<Long> suspects() {
    return continuing.isEmpty() ? Set.of() : Set.copyOf(Sets.difference(voters, continuing));
  }
}
