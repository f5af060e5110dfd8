package io.lodestone.ctl.connection;

import com.google.common.collect.Iterables;
import io.grpc.Metadata;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import io.lodestone.api.etcdserverpb.WatchGrpc;
import io.lodestone.api.etcdserverpb.WatchProgressRequest;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.client.AuthRetries;
import io.lodestone.client.StreamingResponses;
import io.lodestone.client.UnavailableException;
import io.lodestone.ctl.exit.CtlFailure;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One watch, which continues at another member after the last revision that it has returned. It
 * ends if the server cancels it, or if the member has no leader. Confined to one thread at a time,
 * except for {@link #requestProgress}.
 */
public final class CtlWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CtlWatch.class);
  private static final Duration POLL = Duration.ofMillis(50);
  private static final Metadata.Key<String> REQUIRE_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private final CtlCluster cluster;
  private final WatchCreateRequest.Builder request;
  private final Metadata headers = new Metadata();
  private final AtomicBoolean progressWanted = new AtomicBoolean();
  private Optional<StreamingResponses<WatchRequest, WatchResponse>> stream = Optional.empty();
  private Optional<WatchResponse> cancellation = Optional.empty();
  private boolean created;

  public CtlWatch(CtlCluster cluster, WatchCreateRequest request) {
    this.cluster = cluster;
    this.request = request.toBuilder();
  }

  /** Watches the keys from {@code revision} on. */
  public static CtlWatch of(CtlCluster cluster, KeyRange keys, long revision) {
    return new CtlWatch(
        cluster,
        WatchCreateRequest.newBuilder()
            .setKey(keys.start())
            .setRangeEnd(keys.end())
            .setStartRevision(revision)
            .build());
  }

  /** Makes the watch end if its member loses the leader. Otherwise it waits for a new one. */
  public CtlWatch requiringLeader() {
    headers.put(REQUIRE_LEADER, "true");
    return this;
  }

  /** Waits until the server has created the watch, or has refused it. */
  public void awaitCreated() throws InterruptedException {
    while (!created && cancellation.isEmpty()) {
      Optional<WatchResponse> unused = receive();
    }
  }

  /** Asks for a response without events that has the current revision. Thread-safe. */
  public void requestProgress() {
    progressWanted.set(true);
  }

  /** The next response: events, progress, or at last one that is canceled and has a reason. */
  public WatchResponse next() throws InterruptedException {
    while (cancellation.isEmpty()) {
      Optional<WatchResponse> response = receive();
      if (response.isPresent()) {
        return response.get();
      }
    }
    return cancellation.get();
  }

  /** The next events, if any. Fails if the watch is canceled. */
  public WatchResponse nextOrFail() throws InterruptedException {
    WatchResponse response = next();
    if (response.getCanceled()) {
      throw CtlFailure.failed(response.getCancelReason());
    }
    return response;
  }

  private Optional<WatchResponse> receive() throws InterruptedException {
    try {
      if (stream.isEmpty()) {
        stream =
            Optional.of(cluster.stream(WatchGrpc.getWatchMethod(), headers, CtlCluster.FOREVER));
        stream.get().send(WatchRequest.newBuilder().setCreateRequest(request).build());
      }
      if (created && progressWanted.getAndSet(false)) {
        stream
            .get()
            .send(
                WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
      }
      Optional<WatchResponse> response = stream.get().poll(POLL);
      if (stream.get().isOver()) {
        close();
      }
      if (response.filter(CtlWatch::isAuthRace).isPresent()) {
        close();
        cluster.dropToken();
        TimeUnit.MILLISECONDS.sleep(AuthRetries.PAUSE.toMillis());
        return Optional.empty();
      }
      return response.filter(this::track);
    } catch (LodestoneException | RpcFailure e) {
      close();
      RpcFailure failure = RpcFailure.of(e);
      boolean memberLeft = failure.isUnavailable() || UnavailableException.class.isInstance(e);
      if (!memberLeft || failure.is(ErrorCode.NO_LEADER)) {
        cancel(WatchResponse.newBuilder(), failure.getMessage());
      } else {
        LOG.atDebug().setCause(e).log("watch is reconnecting");
        TimeUnit.MILLISECONDS.sleep(POLL.toMillis());
      }
      return Optional.empty();
    }
  }

  /** Whether the server has refused the watch since a user or a role changed meanwhile. */
  private static boolean isAuthRace(WatchResponse response) {
    return response.getCancelReason().endsWith(ErrorCode.OLD_AUTH_REVISION.text());
  }

  /** Notes where to continue. Returns whether the response has events or progress. */
  private boolean track(WatchResponse response) {
    if (response.getCompactRevision() != 0) {
      cancel(response.toBuilder(), ErrorCode.COMPACTED.text());
    } else if (response.getCanceled()) {
      cancel(
          WatchResponse.newBuilder(),
          response.getCancelReason().isEmpty()
              ? ErrorCode.WATCH_CANCELED.text()
              : response.getCancelReason());
    } else if (response.getCreated()) {
      created = true;
      if (request.getStartRevision() == 0) {
        request.setStartRevision(response.getHeader().getRevision() + 1);
      }
    } else {
      long last =
          response.getEventsCount() == 0
              ? response.getHeader().getRevision()
              : Iterables.getLast(response.getEventsList()).getKv().getModRevision();
      request.setStartRevision(Math.max(request.getStartRevision(), last + 1));
      return true;
    }
    return false;
  }

  private void cancel(WatchResponse.Builder response, String reason) {
    cancellation = Optional.of(response.setCanceled(true).setCancelReason(reason).build());
  }

  @Override
  public void close() {
    stream.ifPresent(StreamingResponses::close);
    stream = Optional.empty();
    created = false;
  }
}
