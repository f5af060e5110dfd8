package io.lodestone.testkit.production;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.api.mvccpb.KeyValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * A cache like a Kubernetes informer. It lists once, and then resumes its watch after the last
 * revision that it saw. It lists again only if the cluster reports that revision as compacted.
 * Thread-safe.
 */
final class WatchCache implements AutoCloseable {
  private final AppClient client;
  private final Consumer<String> violations;
  private final Map<ByteString, KeyValue> keys = new HashMap<>();
  private Queue<WatchResponse> responses = new ConcurrentLinkedQueue<>();
  private CompletableFuture<Status> watch = CompletableFuture.completedFuture(Status.OK);
  private Channel watched;
  private long revision;
  private boolean mustList = true;

  WatchCache(AppClient client, Consumer<String> violations) {
    this.client = client;
    this.violations = violations;
    this.watched = client.route().get();
  }

  /** Takes over another cache's keys and position. Call it before the first update. */
  void copyFrom(WatchCache other) {
    synchronized (other) {
      keys.putAll(other.keys);
      revision = other.revision;
      mustList = other.mustList;
    }
  }

  /** Applies the events that have arrived, and reconnects if necessary. */
  synchronized void update() {
    for (WatchResponse next = responses.poll(); next != null; next = responses.poll()) {
      apply(next);
    }
    if (mustList) {
      RangeResponse all = client.list("");
      advanceTo(all.getHeader().getRevision());
      keys.clear();
      all.getKvsList().forEach(key -> keys.put(key.getKey(), key));
      mustList = false;
    }
    if (watch.isDone() || !watched.equals(client.route().get())) {
      watch.cancel(false);
      watched = client.route().get();
      responses = new ConcurrentLinkedQueue<>();
      watch = client.watch("", revision + 1, responses::add);
    }
  }

  private void apply(WatchResponse response) {
    if (response.getCanceled()) {
      mustList = response.getCompactRevision() > 0;
      watch.cancel(false);
    }
    for (Event event : response.getEventsList()) {
      advanceTo(event.getKv().getModRevision());
      if (event.getType() == Event.EventType.DELETE) {
        keys.remove(event.getKv().getKey());
      } else {
        keys.put(event.getKv().getKey(), event.getKv());
      }
    }
  }

  private void advanceTo(long next) {
    if (next < revision) {
      violations.accept("the revision went back for a watcher");
    }
    revision = next;
  }

  synchronized boolean matches(RangeResponse all) {
    return Set.copyOf(all.getKvsList()).equals(Set.copyOf(keys.values()));
  }

  @Override
  public synchronized void close() {
    watch.cancel(false);
  }
}
