package io.lodestone.console.action;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.lodestone.api.ClusterId;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.Target;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.request.RequestException;
import io.lodestone.console.text.Link;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * A user's request to start an action. Besides the action's own parameters it may have {@value
 * #CLUSTER_ID}, {@code accept} and {@code form}, which is unique to each form that was shown.
 */
@NullMarked
public record Submission(
    String action, Cluster cluster, Parameters parameters, Jobs.Caller caller) {
  /** The parameter with the id of the cluster that the page showed, in hex. */
  public static final String CLUSTER_ID = "clusterId";

  /** Returns the value of {@value #CLUSTER_ID} for a page: the one it was given, or the present. */
  public static String clusterId(Cluster cluster, Parameters parameters) {
    return parameters
        .text(CLUSTER_ID)
        .or(() -> lastSeen(cluster).map(target -> target.id().toString()))
        .orElse("");
  }

  /** Fails if the parameters come from a page that showed another cluster. */
  public static void requireSameCluster(Cluster cluster, Parameters parameters) {
    Optional<Target.Cluster> shown = named(parameters);
    Optional<Target.Cluster> seen = lastSeen(cluster);
    if (shown.isPresent() && seen.isPresent() && !shown.equals(seen)) {
      throw JobRunner.otherCluster(shown.get(), seen.get());
    }
  }

  /** Returns the cluster that the page showed, or else the one that the console saw last. */
  Optional<Target.Cluster> shownCluster() {
    return named(parameters).or(() -> lastSeen(cluster));
  }

  private static Optional<Target.Cluster> named(Parameters parameters) {
    return parameters.value(
        CLUSTER_ID,
        text -> {
          if (!text.matches("[0-9a-fA-F]{1,16}")) {
            throw RequestException.invalid(
                "'" + text + "' is not a cluster's id", "use the id on its overview");
          }
          return new Target.Cluster(ClusterId.parse(text));
        });
  }

  private static Optional<Target.Cluster> lastSeen(Cluster cluster) {
    return cluster.health().lastSeen().map(seen -> new Target.Cluster(seen.clusterId()));
  }

  Consent consent() {
    Consent consent = Consent.NONE;
    for (String label :
        Splitter.on(',').trimResults().omitEmptyStrings().split(parameters.raw("accept"))) {
      consent =
          consent.and(
              Harm.Kind.labeled(label)
                  .orElseThrow(
                      () ->
                          RequestException.invalid(
                              "accept: there is no harm '" + label + "'",
                              "use the kinds in the harms of the action's plan")));
    }
    return consent;
  }

  /** Whether it comes from a form, which is meant to be sent only once. */
  boolean isOfForm() {
    return parameters.text("form").isPresent();
  }

  /** Returns a hash that is equal for the same request by the same user. */
  HashCode fingerprint() {
    Link request = new Link(cluster.name() + "/" + action, new TreeMap<>(parameters.values()));
    return Hashing.sha256().hashString(request.href() + " " + caller.user(), UTF_8);
  }
}
