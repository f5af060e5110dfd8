package io.lodestone.operator.control;

import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.LodestoneResource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs one kind of slow call in the background, at most one for each resource, and keeps its last
 * answer. Thread-safe, if calls for the same resource do not overlap.
 */
public final class BackgroundCalls<T> {
  private static final Duration RETRY = Duration.ofSeconds(2);

  private final ExecutorService threads;
  private final String failureReason;
  private final Consumer<ResourceID> answered;
  private final Map<String, Slot> slots = new ConcurrentHashMap<>();

  BackgroundCalls(ExecutorService threads, String failureReason, Consumer<ResourceID> answered) {
    this.threads = threads;
    this.failureReason = failureReason;
    this.answered = answered;
  }

  /** The result of a call: a value or a failure, and neither before the first call has ended. */
  public record Reply<T>(Optional<T> value, Optional<Assessment> failure) {}

  /**
   * Returns the last reply at once. Starts {@code call} if that reply is too old, and none is under
   * way.
   *
   * @param input all that the call depends on; if it changes, earlier calls and replies are dropped
   * @param maxAge how long a value lasts; a failure lasts two seconds
   */
  public Reply<T> latest(
      LodestoneResource<?, ?> resource,
      Object input,
      Function<T, Duration> maxAge,
      Callable<T> call) {
    List<Object> identity = List.of(resource.getMetadata().getUid(), input);
    Slot slot = slots.get(resource.key());
    if (slot == null || !slot.identity.equals(identity)) {
      forget(resource);
      slot = new Slot(identity, ResourceID.fromResource(resource));
      slots.put(resource.key(), slot);
    }
    slot.refresh(maxAge, call);
    return slot.reply;
  }

  void forget(LodestoneResource<?, ?> resource) {
    Slot slot = slots.remove(resource.key());
    if (slot != null) {
      slot.running.cancel(true);
    }
  }

  private final class Slot {
    private final List<Object> identity;
    private final ResourceID resource;
    private volatile Future<?> running = CompletableFuture.completedFuture(null);
    private volatile Reply<T> reply = new Reply<>(Optional.empty(), Optional.empty());
    private volatile long dueNanos = System.nanoTime();

    Slot(List<Object> identity, ResourceID resource) {
      this.identity = identity;
      this.resource = resource;
    }

    void refresh(Function<T, Duration> maxAge, Callable<T> call) {
      if (running.isDone() && System.nanoTime() - dueNanos >= 0) {
        running = threads.submit(() -> run(maxAge, call));
      }
    }

    private void run(Function<T, Duration> maxAge, Callable<T> call) {
      try {
        reply = new Reply<>(Optional.of(call.call()), Optional.empty());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      } catch (Exception e) {
        reply = new Reply<>(Optional.empty(), Optional.of(Assessment.failure(failureReason, e)));
      }
      dueNanos = System.nanoTime() + reply.value().map(maxAge).orElse(RETRY).toNanos();
      answered.accept(resource);
    }
  }
}
