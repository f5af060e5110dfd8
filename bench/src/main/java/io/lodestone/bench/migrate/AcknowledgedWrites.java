package io.lodestone.bench.migrate;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.KeyspaceWatch;
import java.time.Duration;
import java.util.concurrent.ConcurrentSkipListMap;

/** Remembers which key each acknowledged revision has put. Thread-safe. */
final class AcknowledgedWrites {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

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
  int requireAllAt(String endpoint) throws InterruptedException {
    long next = keys.firstKey();
    long last = keys.lastKey();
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
          checked += key == null ? 0 : 1;
          next++;
        }
      }
    }
    return checked;
  }
}
