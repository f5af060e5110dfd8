package io.lodestone.proxy.watch;

import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.proxy.call.RawMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * The events of some complete revisions: one response, or the fragments of one. They are encoded
 * once for all subscribers, without a watch id. Immutable.
 */
record EncodedRevisions(List<RawMessage> responses, long firstRevision, long lastRevision) {
  /** A client that stops reading holds about this much, besides the revision that crosses it. */
  private static final int USUAL_BYTES = 32 << 10;

  /**
   * Cuts what the cluster has sent into small pieces, between revisions. Within a revision, the
   * cluster's fragments stay.
   *
   * @param fragments of one response, each with at least one event
   */
  static List<EncodedRevisions> split(List<WatchResponse> fragments) {
    Splitting splitting = new Splitting(fragments.get(fragments.size() - 1).getHeader());
    for (WatchResponse fragment : fragments) {
      for (int i = 0; i < fragment.getEventsCount(); i++) {
        splitting.add(fragment.getEvents(i), i == 0);
      }
    }
    splitting.endPiece();
    return splitting.pieces;
  }

  long sizeBytes() {
    return responses.stream().mapToLong(RawMessage::sizeBytes).sum();
  }

  /** The responses with the events from {@code revision} on. */
  List<RawMessage> from(long revision) {
    if (firstRevision >= revision) {
      return responses;
    }
    List<RawMessage> rest = new ArrayList<>();
    for (RawMessage encoded : responses) {
      WatchResponse response = encoded.parse(WatchResponse.parser());
      List<Event> events =
          response.getEventsList().stream()
              .filter(event -> event.getKv().getModRevision() >= revision)
              .toList();
      if (!events.isEmpty()) {
        rest.add(RawMessage.of(response.toBuilder().clearEvents().addAllEvents(events).build()));
      }
    }
    return rest;
  }

  private static final class Splitting {
    private final List<EncodedRevisions> pieces = new ArrayList<>();
    private final List<RawMessage> responses = new ArrayList<>();
    private final WatchResponse.Builder response;
    private long firstRevision;
    private long lastRevision;
    private long bytes;

    Splitting(ResponseHeader header) {
      response = WatchResponse.newBuilder().setHeader(header);
    }

    void add(Event event, boolean beginsFragment) {
      long revision = event.getKv().getModRevision();
      if (revision == lastRevision && beginsFragment) {
        endResponse(true);
      } else if (revision != lastRevision
          && bytes > 0
          && (beginsFragment || bytes + event.getSerializedSize() > USUAL_BYTES)) {
        endPiece();
      }
      firstRevision = bytes == 0 ? revision : firstRevision;
      lastRevision = revision;
      bytes += event.getSerializedSize();
      response.addEvents(event);
    }

    private void endResponse(boolean continued) {
      responses.add(RawMessage.of(response.setFragment(continued).build()));
      response.clearEvents();
    }

    void endPiece() {
      endResponse(false);
      pieces.add(new EncodedRevisions(List.copyOf(responses), firstRevision, lastRevision));
      responses.clear();
      bytes = 0;
    }
  }
}
