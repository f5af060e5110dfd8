package io.lodestone.peer;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the streams on which other members expect the learner's messages. The learner sends its
 * messages as HTTP posts instead. On the streams it sends only heartbeats, so that the other
 * members keep them open. Thread-safe.
 */
final class HeartbeatStreams {
  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatStreams.class);

  private final Map<OutputStream, StreamKind> open = new ConcurrentHashMap<>();

  /** Adds a response that was begun, and sends its first heartbeat at once. */
  void add(OutputStream out, StreamKind kind) {
    if (isAlive(out, kind)) {
      open.put(out, kind);
    }
  }

  /** Sends a heartbeat on all streams, and drops the broken ones. */
  void beat() {
    open.entrySet().removeIf(entry -> !isAlive(entry.getKey(), entry.getValue()));
  }

  private static boolean isAlive(OutputStream out, StreamKind kind) {
    try {
      out.write(kind.heartbeat());
      out.flush();
      return true;
    } catch (IOException e) {
      LOG.atDebug().setCause(e).log("a member has closed its stream");
      return false;
    }
  }
}
