package io.lodestone.operator.client;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.operator.crd.LodestoneResource;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/** Waits for a resource to reach a state. Ignores a status that belongs to an earlier spec. */
record ResourcePoller<R extends LodestoneResource<?, ?>>(
    StatefulSetClient client, Class<R> type, String name) {
  private static final long POLL_MILLIS = 500;

  /** Returns the resource once it is {@code done}, or empty after the timeout. */
  Optional<R> within(Duration timeout, Predicate<R> done) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    do {
      R resource =
          client
              .find(type, name)
              .orElseThrow(
                  () -> new LodestoneException(describe() + " was deleted", "run this again"));
      if (resource.getStatus().observedGeneration == resource.getMetadata().getGeneration()
          && done.test(resource)) {
        return Optional.of(resource);
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    } while (System.nanoTime() - deadline < 0);
    return Optional.empty();
  }

  /**
   * Reports each change of {@code progress} until the resource is done. Fails if nothing changes
   * for {@code patience}.
   */
  R follow(Duration patience, Function<R, String> progress, Predicate<R> done)
      throws InterruptedException {
    if (within(Duration.ofMinutes(1), any -> true).isEmpty()) {
      throw new LodestoneException(
          "no operator has acted on " + describe(),
          "check that the operator runs, and read its log");
    }
    Set<String> reported = new HashSet<>();
    while (true) {
      R resource =
          within(patience, now -> done.test(now) || !reported.contains(progress.apply(now)))
              .orElseThrow(
                  () ->
                      new LodestoneException(
                          describe() + " has made no progress for " + Quantities.duration(patience),
                          "'kubectl get lodestone,pods -o wide -n "
                              + client.name().namespace()
                              + "' shows why; remove the cause, and run this again"));
      if (done.test(resource)) {
        return resource;
      }
      reported.add(progress.apply(resource));
      client.say(progress.apply(resource));
    }
  }

  private String describe() {
    return "the " + HasMetadata.getKind(type) + " " + name;
  }
}
