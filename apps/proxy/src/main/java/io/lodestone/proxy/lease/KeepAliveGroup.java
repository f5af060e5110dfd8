package io.lodestone.proxy.lease;

import io.lodestone.api.etcdserverpb.LeaseKeepAliveResponse;
import io.lodestone.proxy.call.CallMetadata;
import io.lodestone.proxy.call.ProxyThread;
import io.lodestone.proxy.upstream.Upstream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The renewals of all clients with one token, and their streams to the cluster. A member handles
 * the requests of one stream one after the other, so another stream is opened while all lag.
 */
final class KeepAliveGroup {
  private static final int MOST_STREAMS = 16;
  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  private final Upstream upstream;
  private final ProxyThread thread;
  private final CallMetadata metadata;
  private final Runnable countForwarded;
  private final Runnable closed;
  private final Map<Long, SharedRenewal> renewals = new HashMap<>();
  private final List<UpstreamKeepAliveStream> streams = new ArrayList<>();
  private int clients;

  /**
   * @param closed called when the last client has left
   */
  KeepAliveGroup(
      Upstream upstream,
      ProxyThread thread,
      CallMetadata metadata,
      Runnable countForwarded,
      Runnable closed) {
    this.upstream = upstream;
    this.thread = thread;
    this.metadata = metadata;
    this.countForwarded = countForwarded;
    this.closed = closed;
  }

  void join() {
    clients++;
  }

  void leave() {
    if (--clients == 0) {
      streams.forEach(UpstreamKeepAliveStream::close);
      streams.clear();
      closed.run();
    }
  }

  int streams() {
    return streams.size();
  }

  /**
   * @param client anything that tells this client from others
   */
  void renew(long id, Object client, CompletableFuture<LeaseKeepAliveResponse> result) {
    renewals.computeIfAbsent(id, any -> new SharedRenewal(id, this, thread)).add(client, result);
  }

  void forget(long id) {
    renewals.remove(id);
  }

  void send(SharedRenewal renewal) {
    if (clients > 0) {
      countForwarded.run();
      stream().send(renewal);
    }
  }

  private UpstreamKeepAliveStream stream() {
    for (UpstreamKeepAliveStream stream : streams) {
      if (!stream.lags()) {
        return stream;
      }
    }
    if (streams.size() == MOST_STREAMS) {
      return streams.get(ThreadLocalRandom.current().nextInt(MOST_STREAMS));
    }
    UpstreamKeepAliveStream opened = new UpstreamKeepAliveStream(upstream, metadata, this);
    streams.add(opened);
    return opened;
  }

  /** Closes a stream without requests, unless it is the first. */
  void idle(UpstreamKeepAliveStream stream) {
    if (streams.indexOf(stream) > 0) {
      streams.remove(stream);
      stream.close();
    }
  }

  /** Sends the renewals of a stream that has ended on another one. */
  void lost(UpstreamKeepAliveStream stream, List<SharedRenewal> unanswered) {
    streams.remove(stream);
    thread.schedule(RETRY_DELAY, () -> unanswered.forEach(this::send));
  }
}
