package io.lodestone.proxy.watch;

import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.proxy.call.RawMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * Complete revisions as the cluster has sent them: one response, or its fragments. They are encoded
 * once for all subscribers, without a watch id. Immutable.
 */
final class EventFragments {
  private final List<WatchResponse> fragments;
  private final List<RawMessage> encoded;

  /**
   * @param fragments each with at least one event
   */
  EventFragments(List<WatchResponse> fragments) {
    this.fragments = List.copyOf(fragments);
    this.encoded =
        fragments.stream()
            .map(fragment -> RawMessage.of(fragment.toBuilder().clearWatchId().build()))
            .toList();
  }

  long lastRevision() {
    WatchResponse last = fragments.get(fragments.size() - 1);
    return last.getEvents(last.getEventsCount() - 1).getKv().getModRevision();
  }

  /** The revision of the first event at or after {@code revision}, which must exist. */
  long firstRevisionFrom(long revision) {
    return fragments.stream()
        .flatMap(fragment -> fragment.getEventsList().stream())
        .mapToLong(event -> event.getKv().getModRevision())
        .filter(modified -> modified >= revision)
        .findFirst()
        .orElseThrow();
  }

  /** The cluster's revision when it sent the events. */
  long headRevision() {
    return fragments.get(fragments.size() - 1).getHeader().getRevision();
  }

  /** The responses with the events from {@code revision} on. */
  List<RawMessage> from(long revision) {
    if (fragments.get(0).getEvents(0).getKv().getModRevision() >= revision) {
      return encoded;
    }
    List<RawMessage> rest = new ArrayList<>();
    for (WatchResponse fragment : fragments) {
      List<Event> events =
          fragment.getEventsList().stream()
              .filter(event -> event.getKv().getModRevision() >= revision)
              .toList();
      if (!events.isEmpty()) {
        rest.add(
            RawMessage.of(
                fragment.toBuilder().clearWatchId().clearEvents().addAllEvents(events).build()));
      }
    }
    return rest;
  }
}
