package io.lodestone.testkit.simulation;

import java.util.PriorityQueue;
import java.util.random.RandomGenerator;

/** Owns the virtual clock, and orders events by their time and then by the seed. */
final class EventQueue {
  private static final int MOST_EVENTS_AT_ONE_INSTANT = 1_000_000;

  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final RandomGenerator ties;
  private long nowNanos;
  private int eventsAtThisInstant;

  record Event(long dueNanos, long rank, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(dueNanos, other.dueNanos);
      return byTime != 0 ? byTime : Long.compare(rank, other.rank);
    }
  }

  EventQueue(RandomGenerator ties) {
    this.ties = ties;
  }

  long nanoTime() {
    return nowNanos;
  }

  /** Returns the time after a delay, or the end of time if that would overflow. */
  long timeAfter(long delayNanos) {
    return nowNanos + Math.min(delayNanos, Long.MAX_VALUE - nowNanos);
  }

  Event add(long delayNanos, Runnable action) {
    Event event = new Event(timeAfter(delayNanos), ties.nextLong(), action);
    events.add(event);
    return event;
  }

  void remove(Event event) {
    events.remove(event);
  }

  /** Advances to the next event and runs it. If none is due by the limit, advances to the limit. */
  boolean runNext(long limitNanos) {
    Event event = events.peek();
    if (event == null || event.dueNanos() > limitNanos) {
      nowNanos = limitNanos;
      eventsAtThisInstant = 0;
      return false;
    }
    events.remove();
    eventsAtThisInstant = event.dueNanos() == nowNanos ? eventsAtThisInstant + 1 : 0;
    if (eventsAtThisInstant > MOST_EVENTS_AT_ONE_INSTANT) {
      throw new IllegalStateException("virtual time stands still: a loop waits with no delay");
    }
    nowNanos = event.dueNanos();
    event.action().run();
    return true;
  }
}
