package io.lodestone.migrate.simulation;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One request of a process, and its answer. The server may execute the request after the sender has
 * timed out or died. Confined to its simulation.
 */
final class Exchange<T> {
  enum End {
    ANSWERED,
    REFUSED,
    TIMED_OUT
  }

  private final Supplier<Optional<T>> request;
  private final long deadline;
  private final long oneWayNanos;
  private final Consumer<Exchange<T>> whenDecided;
  private Optional<End> end = Optional.empty();
  private Optional<T> answer = Optional.empty();
  private Optional<RuntimeException> failure = Optional.empty();
  private long dueAt;

  /**
   * @param request returns nothing if the server never answers it
   * @param whenDecided is called once, no later than {@link #dueAt}
   */
  Exchange(
      Supplier<Optional<T>> request,
      long deadline,
      long oneWayNanos,
      Consumer<Exchange<T>> whenDecided) {
    this.request = request;
    this.deadline = deadline;
    this.oneWayNanos = oneWayNanos;
    this.whenDecided = whenDecided;
  }

  /** Empty until it is decided. */
  Optional<End> end() {
    return end;
  }

  /** When the sender learns of the end. Until that is decided, the earliest such time. */
  long dueAt() {
    return dueAt;
  }

  /** Empty unless it was answered. Throws what the request has thrown. */
  Optional<T> answer() {
    if (!end.equals(Optional.of(End.ANSWERED))) {
      return Optional.empty();
    }
    if (failure.isPresent()) {
      throw failure.get();
    }
    return answer;
  }

  /** Notes that the server will not look at the request before {@code time}. */
  void postpone(long time) {
    if (time + oneWayNanos > deadline) {
      timeOut();
    } else if (end.isEmpty()) {
      dueAt = time + oneWayNanos;
    }
  }

  void execute(long now) {
    try {
      answer = request.get();
    } catch (RuntimeException e) {
      failure = Optional.of(e);
    }
    if (answer.isPresent() || failure.isPresent()) {
      decide(End.ANSWERED, now + oneWayNanos);
    } else {
      timeOut();
    }
  }

  void refuse(long now) {
    decide(End.REFUSED, now + oneWayNanos);
  }

  void timeOut() {
    decide(End.TIMED_OUT, deadline);
  }

  private void decide(End how, long at) {
    if (end.isEmpty()) {
      end = Optional.of(at > deadline ? End.TIMED_OUT : how);
      dueAt = Math.min(at, deadline);
      whenDecided.accept(this);
    }
  }
}
