package io.lodestone.proxy.watch;

import io.grpc.Status;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.proxy.call.CallMetadata;
import io.lodestone.proxy.call.Cancellable;
import io.lodestone.proxy.upstream.UpstreamCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One watcher in the cluster, and the subscribers that get its events.
 *
 * <p>Invariant: {@code nextRevision} is at most that of each subscriber. So the watcher delivers
 * all that they lack, and each skips what it has. Of two synced watches with one selector, the one
 * with the lower revision takes the other's subscribers.
 *
 * <p>Only events move {@code nextRevision}. etcd before 3.4.25 and 3.5.8 can send a progress
 * notification ahead of events, so a new watcher starts after the last but one notification.
 */
final class SharedWatch implements UpstreamWatchStream.Watcher {
  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  /** Makes the client open a new stream, with a new token, and resume its watches. */
  private static final Status LOGIN_REFUSED =
      Status.UNAVAILABLE.withDescription(
          "lodestone proxy: the cluster does not resume the watch with this token");

  private final WatchMultiplexer multiplexer;
  private final WatchSelector selector;
  private final CallMetadata metadata;
  private final Set<WatchSubscriber> subscribers = new LinkedHashSet<>();
  private final List<WatchResponse> fragments = new ArrayList<>();
  private Optional<UpstreamWatchStream.Registration> watcher = Optional.empty();
  private Cancellable retry = Cancellable.DONE;

  /** The start revision of the current watcher; 0 for "now". */
  private long startRevision;

  private Lane lane = Lane.LIVE;
  private long nextRevision;
  private long createdRevision;
  private boolean synced;

  /** The last two progress notifications since the last event; 0 for none. */
  private long progressRevision;

  private long settledRevision;
  private Optional<Progress> progress = Optional.empty();

  /**
   * The watcher has sent all events up to the header's revision, which is not older than {@code
   * askedNanos}.
   */
  record Progress(ResponseHeader header, long askedNanos) {}

  /** Watchers that catch up have streams of their own, so that they delay nobody else. */
  enum Lane {
    LIVE,
    HISTORY
  }

  private SharedWatch(WatchMultiplexer multiplexer, WatchSubscriber first) {
    this.multiplexer = multiplexer;
    this.selector = first.selector;
    this.metadata = first.stream.metadata();
    this.nextRevision = first.nextRevision;
    add(first);
  }

  /** Creates a watcher with the subscriber's token, at its revision. */
  static SharedWatch open(WatchMultiplexer multiplexer, WatchSubscriber first) {
    SharedWatch watch = new SharedWatch(multiplexer, first);
    watch.register(watch.nextRevision, watch.nextRevision == 0 ? Lane.LIVE : Lane.HISTORY);
    return watch;
  }

  private void register(long revision, Lane on) {
    Optional<UpstreamWatchStream.Registration> previous = watcher;
    unsync();
    startRevision = revision;
    lane = on;
    watcher =
        Optional.of(multiplexer.stream(metadata, lane).create(selector.createFrom(revision), this));
    previous.ifPresent(UpstreamWatchStream.Registration::cancel);
  }

  private void unsync() {
    multiplexer.withdraw(selector, this);
    multiplexer.withdrawCatchUp(selector, startRevision, this);
    synced = false;
    progress = Optional.empty();
    fragments.clear();
  }

  long nextRevision() {
    return nextRevision;
  }

  Optional<Progress> progress() {
    return progress;
  }

  void requestProgress() {
    watcher.ifPresent(UpstreamWatchStream.Registration::requestProgress);
  }

  void add(WatchSubscriber subscriber) {
    subscribers.add(subscriber);
    subscriber.source = Optional.of(this);
  }

  /** Removes a subscriber, and cancels the watcher after the last one. */
  void remove(WatchSubscriber subscriber) {
    subscribers.remove(subscriber);
    release(subscriber);
    if (subscribers.isEmpty()) {
      stop();
    }
  }

  private void release(WatchSubscriber subscriber) {
    subscriber.source = Optional.empty();
    if (settledRevision > 0) {
      subscriber.nextRevision = Math.max(subscriber.nextRevision, settledRevision + 1);
    }
  }

  private List<WatchSubscriber> removeAll() {
    List<WatchSubscriber> all = List.copyOf(subscribers);
    all.forEach(this::release);
    subscribers.clear();
    stop();
    return all;
  }

  private void stop() {
    unsync();
    retry.cancel();
    watcher.ifPresent(UpstreamWatchStream.Registration::cancel);
    watcher = Optional.empty();
  }

  @Override
  public void onCreated(WatchResponse response) {
    if (response.getCanceled()) {
      refused(response);
      return;
    }
    createdRevision = response.getHeader().getRevision();
    if (startRevision == 0 && nextRevision > 0 && createdRevision >= nextRevision) {
      register(nextRevision, Lane.LIVE); // writes have overtaken the change to "now"
      return;
    }
    if (startRevision == 0) {
      nextRevision = createdRevision + 1;
    }
    for (WatchSubscriber subscriber : List.copyOf(subscribers)) {
      subscriber.nextRevision = Math.max(subscriber.nextRevision, nextRevision);
      if (subscriber.id.isEmpty()) {
        subscriber.stream.created(subscriber, response);
      }
    }
    if (nextRevision > createdRevision) {
      becomeSynced();
    } else if (!subscribers.isEmpty()) {
      requestProgress();
      if (lane == Lane.HISTORY) {
        multiplexer.mergeCatchUp(selector, startRevision, this);
      }
    }
  }

  /** A new watch gets the refusal. A resumed one has an expired token, so the others try theirs. */
  private void refused(WatchResponse refusal) {
    List<WatchSubscriber> others = new ArrayList<>();
    for (WatchSubscriber subscriber : removeAll()) {
      if (subscriber.id.isEmpty()) {
        subscriber.stream.refused(subscriber, refusal);
      } else if (subscriber.stream.metadata().equals(metadata)) {
        subscriber.stream.fail(LOGIN_REFUSED);
      } else {
        others.add(subscriber);
      }
    }
    reopen(others);
  }

  private void reopen(List<WatchSubscriber> orphans) {
    List<WatchSubscriber> oldestFirst =
        orphans.stream()
            .sorted(Comparator.comparingLong(subscriber -> subscriber.nextRevision))
            .toList();
    if (!oldestFirst.isEmpty()) {
      SharedWatch successor = open(multiplexer, oldestFirst.get(0));
      oldestFirst.forEach(successor::add);
    }
  }

  private void becomeSynced() {
    if (!synced && !subscribers.isEmpty()) {
      synced = true;
      multiplexer.merge(selector, this);
      // While one watcher starts in the future, etcd reports no progress for any on its stream.
      if (synced && (lane == Lane.HISTORY || startRevision > createdRevision)) {
        register(0, Lane.LIVE);
      }
    }
  }

  /** Hands all subscribers to a watch that is not ahead of this one. */
  void mergeInto(SharedWatch other) {
    removeAll().forEach(other::add);
  }

  @Override
  public void onResponse(WatchResponse response) {
    if (response.getCanceled()) {
      cancelled(response);
    } else if (response.getEventsCount() == 0) {
      notifyProgress(response);
    } else {
      fragments.add(multiplexer.namespace().toTenant(response));
      if (!response.getFragment()) {
        List<EncodedRevisions> events = EncodedRevisions.split(fragments);
        fragments.clear();
        deliver(events, response.getHeader().getRevision());
      }
    }
  }

  private void deliver(List<EncodedRevisions> events, long headRevision) {
    multiplexer.withdrawCatchUp(selector, startRevision, this);
    progressRevision = 0;
    settledRevision = 0;
    List<WatchSubscriber> paused = new ArrayList<>();
    for (WatchSubscriber subscriber : subscribers) {
      subscriber.nextRevision = Math.max(subscriber.nextRevision, events.get(0).firstRevision());
      if (!subscriber.stream.offer(subscriber, events)) {
        paused.add(subscriber);
      }
    }
    paused.forEach(this::remove);
    nextRevision = events.get(events.size() - 1).lastRevision() + 1;
    if (nextRevision > headRevision) {
      becomeSynced();
    }
  }

  /** Passes on the periodic notification of a watcher with {@code progress_notify}. */
  private void notifyProgress(WatchResponse notification) {
    for (WatchSubscriber subscriber : subscribers) {
      subscriber.stream.sendProgress(subscriber, notification.getHeader());
    }
  }

  /** After a compaction, subscribers that need nothing older go on. */
  private void cancelled(WatchResponse response) {
    long known = progressRevision + 1;
    long compacted = response.getCompactRevision();
    List<WatchSubscriber> unharmed = new ArrayList<>();
    for (WatchSubscriber subscriber : removeAll()) {
      if (compacted > 0 && Math.max(subscriber.nextRevision, known) >= compacted) {
        subscriber.nextRevision = Math.max(subscriber.nextRevision, compacted);
        unharmed.add(subscriber);
      } else {
        subscriber.stream.cancelled(subscriber, response);
      }
    }
    reopen(unharmed);
  }

  @Override
  public boolean needsProgress() {
    return !synced;
  }

  @Override
  public void onProgress(ResponseHeader header, long askedNanos, boolean askedAfterCreation) {
    boolean covered = synced || askedAfterCreation || header.getRevision() > createdRevision;
    if (covered && fragments.isEmpty()) {
      settledRevision = progressRevision;
      progressRevision = header.getRevision();
      progress = Optional.of(new Progress(header, askedNanos));
      becomeSynced();
    }
  }

  @Override
  public void onLost(UpstreamCall.Outcome outcome) {
    watcher = Optional.empty();
    if (!outcome.retryable()) {
      removeAll().forEach(subscriber -> subscriber.stream.fail(outcome.status()));
      return;
    }
    unsync();
    if (settledRevision > 0) {
      nextRevision = Math.max(nextRevision, settledRevision + 1);
    }
    retry = multiplexer.thread().schedule(RETRY_DELAY, () -> register(nextRevision, lane));
  }
}
