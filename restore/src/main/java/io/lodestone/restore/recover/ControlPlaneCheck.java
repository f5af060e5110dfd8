package io.lodestone.restore.recover;

import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.member.MachineSurvey;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.recover.RecoveryHosts.Host;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a recovery from stopping another cluster's control plane. An unknown endpoint may be a load
 * balancer or an alias, so only an answer with other members is refused. Stateless.
 */
@NullMarked
final class ControlPlaneCheck {
  private ControlPlaneCheck() {}

  static void run(RecoveryPlan plan, Map<Host, MachineSurvey> surveys, RecoveryListener listener)
      throws IOException, InterruptedException {
    List<String> clientUrls =
        Surveyor.withMembers(surveys).values().stream()
            .flatMap(survey -> survey.installation().clientUrls().stream())
            .toList();
    for (Map.Entry<Host, MachineSurvey> survey : surveys.entrySet()) {
      Installation found = survey.getValue().installation();
      if (Collections.disjoint(found.clientUrls(), clientUrls)) {
        askEndpoint(plan, survey.getKey(), found, listener);
      }
    }
  }

  private static void askEndpoint(
      RecoveryPlan plan, Host host, Installation found, RecoveryListener listener)
      throws IOException, InterruptedException {
    List<String> peerUrls =
        host.steps().findRunning(List.of()).stream()
            .flatMap(status -> status.members().stream())
            .flatMap(member -> member.peerUrls().stream())
            .toList();
    String uses = "the control plane on " + host.name() + " uses " + found.member().describe();
    if (peerUrls.isEmpty()) {
      listener.warning(
          uses + ", which is no member's client URL; check that it leads to this cluster");
    } else if (plan.members().stream()
        .allMatch(member -> Collections.disjoint(member.peerUrls(), peerUrls))) {
      throw new LodestoneException(
          uses + ", which is another cluster, with members at " + String.join(", ", peerUrls),
          "leave that machine out, or point its API server at the members of this recovery");
    }
  }
}
