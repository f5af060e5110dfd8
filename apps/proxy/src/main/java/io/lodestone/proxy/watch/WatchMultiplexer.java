package io.lodestone.proxy.watch;

import io.lodestone.ports.call.MemoryLimiter;
import io.lodestone.proxy.call.CallMetadata;
import io.lodestone.proxy.call.DownstreamCall;
import io.lodestone.proxy.call.ProxyThread;
import io.lodestone.proxy.kv.KeyNamespace;
import io.lodestone.proxy.traffic.TrafficLedger;
import io.lodestone.proxy.upstream.Upstream;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Serves etcd's Watch service. Owns the streams to the cluster, and the synced watch of each
 * selector.
 */
public final class WatchMultiplexer {
  private static final Duration TICK = Duration.ofMillis(100);

  /**
   * Progress of quiet ranges is asked for this often, so that they can resume after a compaction.
   */
  private static final int TICKS_PER_PROGRESS = 20;

  private final Upstream upstream;
  private final ProxyThread thread;
  private final KeyNamespace namespace;
  private final TrafficLedger ledger;
  private final MemoryLimiter queueMemory;
  private final Map<StreamKey, UpstreamWatchStream> streams = new HashMap<>();
  private final Map<WatchSelector, SharedWatch> synced = new HashMap<>();
  private final Set<DownstreamWatchStream> awaitingProgress = new LinkedHashSet<>();
  private final Set<DownstreamWatchStream> awaitingMemory = new LinkedHashSet<>();
  private final Map<CatchUpKey, SharedWatch> catchingUp = new HashMap<>();
  private final WatchBacklogs backlogs;
  private long ticks;

  private record StreamKey(CallMetadata metadata, SharedWatch.Lane lane) {}

  private record CatchUpKey(WatchSelector selector, long startRevision) {}

  /**
   * @param queueMemory limits the events that wait for slow clients; as much again is kept for
   *     paused watches
   */
  public WatchMultiplexer(
      Upstream upstream,
      ProxyThread thread,
      KeyNamespace namespace,
      TrafficLedger ledger,
      MemoryLimiter queueMemory) {
    this.upstream = upstream;
    this.thread = thread;
    this.namespace = namespace;
    this.ledger = ledger;
    this.queueMemory = queueMemory;
    this.backlogs = new WatchBacklogs(queueMemory.mostBytes());
  }

  /** Starts the timer, which ends with the proxy thread. */
  public void start() {
    thread.repeat(TICK, this::tick);
  }

  public DownstreamCall.Listener serve(DownstreamCall call) {
    return new DownstreamWatchStream(
        this, call, ledger, new WatchSendQueue(call, queueMemory), backlogs);
  }

  public int upstreamStreams() {
    return streams.size();
  }

  public int upstreamWatchers() {
    return streams.values().stream().mapToInt(UpstreamWatchStream::watchers).sum();
  }

  private void tick() {
    boolean periodic = ++ticks % TICKS_PER_PROGRESS == 0;
    for (UpstreamWatchStream stream : streams.values()) {
      stream.repeatProgressRequest();
      if (periodic) {
        stream.requestProgress();
      }
    }
    answerProgressRequests();
    List<DownstreamWatchStream> blocked = List.copyOf(awaitingMemory);
    awaitingMemory.clear();
    blocked.forEach(DownstreamWatchStream::onReady);
  }

  ProxyThread thread() {
    return thread;
  }

  KeyNamespace namespace() {
    return namespace;
  }

  UpstreamWatchStream stream(CallMetadata metadata, SharedWatch.Lane lane) {
    return streams.computeIfAbsent(
        new StreamKey(metadata, lane), any -> new UpstreamWatchStream(this, upstream, metadata));
  }

  void forget(CallMetadata metadata, UpstreamWatchStream stream) {
    for (SharedWatch.Lane lane : SharedWatch.Lane.values()) {
      streams.remove(new StreamKey(metadata, lane), stream);
    }
  }

  /**
   * Joins a watch from the past with one that starts at the same revision, and has got nothing yet.
   */
  void mergeCatchUp(WatchSelector selector, long startRevision, SharedWatch watch) {
    SharedWatch other = catchingUp.putIfAbsent(new CatchUpKey(selector, startRevision), watch);
    if (other != null) {
      watch.mergeInto(other);
    }
  }

  void withdrawCatchUp(WatchSelector selector, long startRevision, SharedWatch watch) {
    if (!catchingUp.isEmpty()) {
      catchingUp.remove(new CatchUpKey(selector, startRevision), watch);
    }
  }

  /** Joins a watch that has just become synced with the one that its selector has already. */
  void merge(WatchSelector selector, SharedWatch watch) {
    SharedWatch other = synced.get(selector);
    if (other != null && other.nextRevision() <= watch.nextRevision()) {
      watch.mergeInto(other);
      return;
    }
    synced.put(selector, watch);
    if (other != null) {
      other.mergeInto(watch);
    }
  }

  void withdraw(WatchSelector selector, SharedWatch watch) {
    synced.remove(selector, watch);
  }

  void awaitProgress(DownstreamWatchStream stream) {
    awaitingProgress.add(stream);
  }

  void answerProgressRequests() {
    awaitingProgress.removeIf(DownstreamWatchStream::answerProgressRequests);
  }

  void awaitMemory(DownstreamWatchStream stream) {
    awaitingMemory.add(stream);
  }
}
