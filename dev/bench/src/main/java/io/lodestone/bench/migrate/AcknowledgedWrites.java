package io.lodestone.bench.migrate;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.KeyspaceWatch;
import io.lodestone.concurrent.BackgroundTask;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;

/** Remembers which key each acknowledged revision has put. Thread-safe. */
final class AcknowledgedWrites {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** Several watches run at once, since etcd reads all later revisions for each 1,000 it sends. */
  private static final int REVISIONS_OF_A_WATCH = 20_000;

  private final ConcurrentSkipListMap<Long, ByteString> keys = new ConcurrentSkipListMap<>();

  void add(long revision, ByteString key) {
    if (keys.put(revision, key) != null) {
      throw new IllegalStateException("revision " + revision + " was acknowledged twice");
    }
  }

  /**
   * Watches {@code endpoint} from the first of them to the last. Fails at a gap, and unless each
   * revision has its key. Returns how many were checked.
   */
  int requireAllAt(String endpoint) throws IOException, InterruptedException {
    List<BackgroundTask<Integer>> parts = new ArrayList<>();
    try (Closer closer = Closer.create()) {
      for (long from = keys.firstKey(); from <= keys.lastKey(); from += REVISIONS_OF_A_WATCH) {
        long first = from;
        long last = Math.min(keys.lastKey(), from + REVISIONS_OF_A_WATCH - 1);
        BackgroundTask<Integer> part =
            BackgroundTask.start("check-writes", () -> require(endpoint, first, last));
        closer.register(part::close);
        parts.add(part);
      }
      int checked = 0;
      for (BackgroundTask<Integer> part : parts) {
        checked += part.result();
      }
      return checked;
    }
  }

  private int require(String endpoint, long first, long last) throws InterruptedException {
    long next = first;
    int checked = 0;
    try (EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(endpoint));
        KeyspaceWatch watch =
            KeyspaceWatch.open(
                cluster, cluster.endpoints().get(0), KeyRange.all(), next, TIMEOUT)) {
      while (next <= last) {
        for (Event event : watch.poll(TIMEOUT).orElseThrow().getEventsList()) {
          ByteString key = keys.get(next);
          if (event.getKv().getModRevision() != next
              || (key != null && !key.equals(event.getKv().getKey()))) {
            throw new IllegalStateException("revision " + next + " is not what was acknowledged");
          }
          checked += key == null || next > last ? 0 : 1;
          next++;
        }
      }
    }
    return checked;
  }
}
