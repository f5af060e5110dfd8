package io.lodestone.console.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.javalin.http.Context;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.KeyspaceWatch;
import io.lodestone.console.keys.ValueFormatter;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.page.ConsoleRequest;
import io.lodestone.console.request.Failure;
import io.lodestone.console.request.RequestException;
import io.lodestone.settings.Numbers;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the changes below a prefix as server-sent events. The id of an event is a revision, after
 * which a browser resumes by itself. More changes than anybody could read are only counted.
 * Thread-safe.
 */
final class ServerSentWatch {
  private static final Logger LOG = LoggerFactory.getLogger(ServerSentWatch.class);
  private static final int MOST_STREAMS = 32;
  private static final int CHANGES_A_SECOND = 200;
  private static final Duration HEARTBEAT = Duration.ofSeconds(2);

  private final Semaphore streams = new Semaphore(MOST_STREAMS);

  private record Change(
      long revision, boolean deleted, ByteString key, long sizeBytes, String preview) {}

  private record Batch(List<Change> changes, long skipped) {}

  /**
   * Blocks until the browser has gone, the watch has failed, or the login has ended.
   *
   * @param loggedIn whether the login still holds
   */
  void serve(Context http, ConsoleRequest request, BooleanSupplier loggedIn)
      throws InterruptedException {
    KeyRange range = KeyRange.prefix(request.prefix());
    Optional<Long> after =
        Optional.ofNullable(http.header("Last-Event-ID")).flatMap(Numbers::parse);
    if (!streams.tryAcquire()) {
      throw RequestException.unavailable(
          MOST_STREAMS + " watches are already open", "close one of their pages");
    }
    try {
      http.res().setContentType("text/event-stream");
      http.header("X-Accel-Buffering", "no");
      new Sender(http.res().getOutputStream(), request.cluster(), loggedIn).run(range, after);
    } catch (IOException e) {
      LOG.atDebug().setCause(e).log("a watcher has gone");
    } finally {
      streams.release();
    }
  }

  /** One stream. Confined to its request's thread. */
  private static final class Sender {
    private final OutputStream out;
    private final Cluster cluster;
    private final BooleanSupplier loggedIn;
    private final ValueFormatter formatter;
    private long second;
    private int sentInSecond;

    Sender(OutputStream out, Cluster cluster, BooleanSupplier loggedIn) {
      this.out = out;
      this.cluster = cluster;
      this.loggedIn = loggedIn;
      this.formatter = new ValueFormatter(cluster.config().kubernetes());
    }

    void run(KeyRange range, Optional<Long> after) throws IOException, InterruptedException {
      try {
        EtcdConnection connection = cluster.connection();
        long newest = connection.revision(range);
        long revision = Math.min(newest, after.orElse(newest));
        try (KeyspaceWatch watch =
            KeyspaceWatch.open(
                connection,
                member(),
                range,
                revision + 1,
                cluster.config().source().callTimeout())) {
          send("retry: 2000\nid: " + revision + "\nevent: watching", Map.of("revision", revision));
          forward(watch);
        }
      } catch (LodestoneException e) {
        send("retry: 2000\nevent: failure", Failure.of(e));
      }
    }

    private Endpoint member() {
      return cluster
          .health()
          .leader()
          .or(() -> cluster.health().answering().stream().findFirst())
          .map(member -> Endpoint.parse(member.endpoint()))
          .orElse(cluster.config().source().endpoints().get(0));
    }

    private void forward(KeyspaceWatch watch) throws IOException, InterruptedException {
      while (loggedIn.getAsBoolean()) {
        Optional<WatchResponse> response = watch.poll(HEARTBEAT);
        if (response.filter(WatchResponse::getCanceled).isPresent()) {
          send("id\nevent: compacted", Map.of("revision", response.get().getCompactRevision()));
          return;
        }
        List<Event> events = response.map(WatchResponse::getEventsList).orElse(List.of());
        if (events.isEmpty()) {
          write(":\n\n");
        } else {
          send("id: " + Iterables.getLast(events).getKv().getModRevision(), batch(events));
        }
      }
    }

    private Batch batch(List<Event> events) {
      long now = cluster.clock().instant().getEpochSecond();
      sentInSecond = now == second ? sentInSecond : 0;
      second = now;
      List<Change> changes =
          events.stream().limit(CHANGES_A_SECOND - sentInSecond).map(this::change).toList();
      sentInSecond += changes.size();
      return new Batch(changes, events.size() - changes.size());
    }

    private Change change(Event event) {
      KeyValue row = event.getKv();
      return new Change(
          row.getModRevision(),
          event.getType() == Event.EventType.DELETE,
          row.getKey(),
          row.getValue().size(),
          formatter.preview(row));
    }

    private void send(String fields, Object data) throws IOException {
      write(fields + "\ndata: " + ApiJson.of(data) + "\n\n");
    }

    private void write(String text) throws IOException {
      out.write(text.getBytes(UTF_8));
      out.flush();
    }
  }
}
