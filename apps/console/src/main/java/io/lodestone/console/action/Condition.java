package io.lodestone.console.action;

import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.RequestException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Something that must hold for an action.
 *
 * @param hint what to do if it does not
 */
public record Condition(boolean met, String text, String hint) {
  /** Fails with the first condition that does not hold. */
  public static void requireAll(List<Condition> conditions) {
    for (Condition condition : conditions) {
      if (!condition.met()) {
        throw RequestException.conflict(
            "nothing was changed, because this condition is not met: " + condition.text(),
            condition.hint());
      }
    }
  }

  static Condition hasLeader(Cluster cluster) {
    return new Condition(
        cluster.health().hasLeader(),
        "The cluster has a leader",
        "start the members that are down");
  }

  /** An unmet condition if the keys are an API server's, and else none. */
  static Stream<Condition> notOfKubernetes(boolean owned) {
    return Stream.of(
            new Condition(
                false,
                "The keys do not belong to Kubernetes",
                "use kubectl to change Kubernetes objects. To bring them back, choose one object or one type"))
        .filter(unmet -> owned);
  }
}
