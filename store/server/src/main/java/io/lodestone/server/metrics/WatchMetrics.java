package io.lodestone.server.metrics;

import io.lodestone.ports.metrics.MetricList;
import java.util.concurrent.atomic.LongAdder;

/** Counts streams of watches and what is sent on them. Thread-safe. */
public final class WatchMetrics {
  private final LongAdder streams = new LongAdder();
  private final LongAdder waiting = new LongAdder();
  private final LongAdder sent = new LongAdder();

  WatchMetrics(MetricList metrics) {
    metrics.gauge("etcd_debugging_mvcc_watch_stream_total", "Open streams.", streams::sum);
    metrics.gauge(
        "etcd_debugging_mvcc_pending_events_total", "Events that wait to be sent.", waiting::sum);
    metrics.counter("etcd_debugging_mvcc_events_total", "Events sent.", sent::sum);
  }

  public void streamOpened() {
    streams.increment();
  }

  public void streamClosed() {
    streams.decrement();
  }

  /** Records that {@code events} more events wait for a client. */
  public void eventsWait(int events) {
    waiting.add(events);
  }

  /** Records that {@code events} of the waiting events were sent. */
  public void eventsSent(int events) {
    waiting.add(-events);
    sent.add(events);
  }

  /**
   * Records that {@code events} of the waiting events will not be sent, because the client has
   * disconnected.
   */
  public void eventsDropped(int events) {
    waiting.add(-events);
  }
}
