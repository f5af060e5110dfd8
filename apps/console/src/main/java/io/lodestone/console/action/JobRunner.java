package io.lodestone.console.action;

import com.google.common.collect.Sets;
import io.lodestone.api.Consent;
import io.lodestone.api.Operation;
import io.lodestone.api.Outcome;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.client.EtcdConnection;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.RequestException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the operation of one job with its user's consent, and only on the cluster that the user's
 * page showed. The job's state follows from the shortfalls that it collects. Confined to the job's
 * thread, except for {@link #progress}.
 */
@NullMarked
public final class JobRunner {
  private final Optional<Target.Cluster> shown;
  private final Consent consent;
  private final Consumer<String> progress;
  private final List<Shortfall> shortfalls = new ArrayList<>();
  private final List<String> advice = new ArrayList<>();

  /**
   * @param shown empty if the cluster has never answered
   */
  JobRunner(Optional<Target.Cluster> shown, Consent consent, Consumer<String> progress) {
    this.shown = shown;
    this.consent = consent;
    this.progress = progress;
  }

  /** Returns the cluster that the page showed. */
  Target.Cluster cluster() {
    return shown.orElseThrow(
        () ->
            RequestException.unavailable(
                "the cluster has not responded since the console started",
                "start its members, or check the endpoints"));
  }

  /** Plans an operation, runs it and returns its result. */
  <P extends Plan, R> R run(Operation<P, R> operation) throws IOException, InterruptedException {
    return run(operation, operation.plan());
  }

  /** The same for an operation whose settings accept harms too. */
  <P extends Plan, R> R run(Operation<P, R> operation, Consent inSettings)
      throws IOException, InterruptedException {
    return run(
        operation,
        operation.plan(),
        new Consent(Sets.union(consent.accepted(), inSettings.accepted())));
  }

  /** Runs a plan, unless it names only other clusters than the one that the page showed. */
  <P extends Plan, R> R run(Operation<P, R> operation, P plan)
      throws IOException, InterruptedException {
    return run(operation, plan, consent);
  }

  private <P extends Plan, R> R run(Operation<P, R> operation, P plan, Consent given)
      throws IOException, InterruptedException {
    List<Target> clusters =
        plan.targets().stream().filter(Target.Cluster.class::isInstance).toList();
    if (shown.isPresent() && !clusters.isEmpty() && !clusters.contains(shown.get())) {
      throw otherCluster(shown.get(), clusters.get(0));
    }
    Outcome<R> outcome = operation.run(plan, given);
    shortfalls.addAll(outcome.shortfalls());
    return outcome.result();
  }

  /** Sends the cluster that the page showed one request that can do no harm. */
  <R> R runAtomic(Cluster cluster, Function<EtcdConnection, R> request)
      throws IOException, InterruptedException {
    Target.Cluster target = cluster();
    return run(
        Operation.atomic(
            target,
            () -> {
              EtcdConnection connection = cluster.connection();
              connection.require(target);
              return request.apply(connection);
            }));
  }

  static RequestException otherCluster(Target shown, Target found) {
    return RequestException.conflict(
        "nothing was changed, because the page showed "
            + shown
            + ", but its address now leads to "
            + found,
        "check that this is the cluster that you mean, and start again from its overview");
  }

  /** Shows a few words on the job's page. */
  void progress(String text) {
    progress.accept(text);
  }

  /** Notes a step that a person must still take, although the job has done its part. */
  void advise(String step) {
    advice.add(step);
  }

  List<String> missing() {
    return shortfalls.stream().map(Shortfall::description).toList();
  }

  List<String> next() {
    return Stream.concat(shortfalls.stream().map(Shortfall::hint), advice.stream())
        .distinct()
        .toList();
  }
}
