package io.lodestone.backup;

import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberStatus;
import io.lodestone.repository.divergence.DivergedMember;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Surveys the voters of a cluster, so that a backup can check them against each other. */
@NullMarked
final class Voters {
  private static final Duration ADVERTISED_TIMEOUT = Duration.ofSeconds(2);

  private Voters() {}

  /**
   * Asks at the endpoints, and at the members' own URLs where those are better. Reaches nobody if
   * there is only one voter, or if the endpoints lead only to a replica.
   */
  static ClusterSurvey survey(EtcdConnection cluster) {
    ClusterSurvey listed = new ClusterSurvey(cluster.memberList(), List.of(), Map.of());
    if (listed.voters().size() < 2) {
      return listed;
    }
    ClusterSurvey asked = ClusterSurvey.of(listed.members(), cluster.endpoints(), cluster::status);
    return asked.reachable().isEmpty()
        ? asked
        : asked.withAdvertisedUrls(cluster, ADVERTISED_TIMEOUT);
  }

  /** The same, but if that finds only a minority, looks for the others behind the endpoints. */
  static ClusterSurvey surveyMajority(EtcdConnection cluster) {
    ClusterSurvey direct = survey(cluster);
    return direct.reachable().isEmpty() || direct.reachesMajority()
        ? direct
        : direct.withSharedAddresses(cluster);
  }

  /**
   * Fails with the reason if no member has told its status, which etcd may refuse to all but root.
   */
  static void requireStatusAccess(ClusterSurvey survey) {
    if (survey.answers().isEmpty()) {
      survey.requireAll();
    }
  }

  static DivergedMember asDiverged(MemberStatus voter) {
    return new DivergedMember(
        Long.toHexString(voter.id()), voter.name(), voter.endpoint().toString());
  }
}
