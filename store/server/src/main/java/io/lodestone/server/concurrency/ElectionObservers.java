package io.lodestone.server.concurrency;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.api.v3electionpb.LeaderResponse;
import io.lodestone.auth.Identity;
import io.lodestone.mvcc.ChangeListener;
import io.lodestone.mvcc.log.Change;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.server.call.ResponseHeaders;
import io.lodestone.server.call.UnaryResponses;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Holds an {@link ElectionObserver} for each client that observes an election, and tells all of
 * them about changes of the store. Thread-safe.
 */
public final class ElectionObservers implements ChangeListener {
  private final Set<ElectionObserver> all = ConcurrentHashMap.newKeySet();
  private final ConcurrencyStoreClient store;
  private final ResponseHeaders headers;
  private final Executor executor;

  /** Observers are called on {@code executor}, which must take a task for each of them. */
  public ElectionObservers(
      ConcurrencyStoreClient store, ResponseHeaders headers, Executor executor) {
    this.store = store;
    this.headers = headers;
    this.executor = executor;
  }

  void begin(Identity user, ByteString prefix, ServerCallStreamObserver<LeaderResponse> out) {
    ElectionObserver observation =
        new ElectionObserver(store, user, prefix, headers, out, executor);
    out.setOnCancelHandler(() -> all.remove(observation));
    out.setOnReadyHandler(observation::wake);
    all.add(observation);
    observation.wake();
  }

  @Override
  public boolean needsPrevious() {
    return false;
  }

  @Override
  public void changed(long head, List<Change> changes) {
    for (ElectionObserver observation : all) {
      observation.changed(changes);
    }
  }

  @Override
  public void skipped(long head) {
    all.forEach(ElectionObserver::skipped);
  }

  /**
   * Sends the current leader of an election, and every later change, to one client. Changes wait in
   * a bounded queue. A slow client misses older changes but gets the newest state. Thread-safe; one
   * task at a time sends to the client.
   */
  private static final class ElectionObserver {
    private static final int MOST_WAITING = 1000;

    private final ConcurrencyStoreClient store;
    private final Identity user;
    private final ByteString prefix;
    private final ResponseHeaders headers;
    private final ServerCallStreamObserver<LeaderResponse> out;
    private final Executor executor;
    private final Queue<RevisionRecord> waiting = new ArrayDeque<>();
    private boolean running;

    /**
     * Whether the state must be read from the store, because changes were missed or nothing is
     * known yet.
     */
    private boolean lost = true;

    private Optional<KeyValue> leader = Optional.empty();
    private long seen;

    ElectionObserver(
        ConcurrencyStoreClient store,
        Identity user,
        ByteString prefix,
        ResponseHeaders headers,
        ServerCallStreamObserver<LeaderResponse> out,
        Executor executor) {
      this.store = store;
      this.user = user;
      this.prefix = prefix;
      this.headers = headers;
      this.out = out;
      this.executor = executor;
    }

    /** Queues the changes of this election. Called on the apply thread. */
    void changed(List<Change> changes) {
      boolean any = false;
      for (Change change : changes) {
        if (change.record().key().startsWith(prefix)) {
          add(change.record());
          any = true;
        }
      }
      if (any) {
        wake();
      }
    }

    /** Records that changes were dropped, so that the newest state must be read from the store. */
    synchronized void skipped() {
      waiting.clear();
      lost = true;
      wake();
    }

    private synchronized void add(RevisionRecord record) {
      if (waiting.size() >= MOST_WAITING) {
        waiting.clear();
        lost = true;
      }
      waiting.add(record);
    }

    synchronized void wake() {
      if (!running && out.isReady() && (lost || !waiting.isEmpty())) {
        running = true;
        executor.execute(this::run);
      }
    }

    private void run() {
      if (takeLost()) {
        var unused =
            store.get(user, ConcurrencyStoreClient.oldest(prefix)).whenComplete(this::found);
        return;
      }
      Optional<RevisionRecord> next = take();
      while (next.isPresent()) {
        next.ifPresent(this::notifyObserver);
        next = take();
      }
      rest();
    }

    private synchronized boolean takeLost() {
      boolean was = lost;
      lost = false;
      return was;
    }

    /** The next change; empty while the state must be read from the store first. */
    private synchronized Optional<RevisionRecord> take() {
      return lost || !out.isReady() ? Optional.empty() : Optional.ofNullable(waiting.poll());
    }

    private synchronized void rest() {
      running = false;
      wake();
    }

    private void found(RangeResponse oldest, Throwable failure) {
      if (failure != null) {
        UnaryResponses.fail(out, failure);
        return;
      }
      seen = oldest.getHeader().getRevision();
      leader = oldest.getKvsList().stream().findFirst();
      leader.ifPresent(kv -> send(kv, seen));
      rest();
    }

    /**
     * Sends a change to the client if it matters. Only the leader's own key does, or the first key
     * that is put while there is no leader.
     */
    private void notifyObserver(RevisionRecord record) {
      if (record.main() <= seen) {
        return;
      }
      boolean ofLeader = leader.isPresent() && leader.get().getKey().equals(record.key());
      if (record.tombstone()) {
        if (ofLeader) {
          loseLeader();
        }
      } else if (ofLeader || leader.isEmpty()) {
        leader = Optional.of(record.keyValue());
        send(record.keyValue(), record.main());
      }
    }

    /**
     * Forgets the leader. The store must be read, because it may already contain the next leader's
     * key.
     */
    private synchronized void loseLeader() {
      leader = Optional.empty();
      lost = true;
    }

    private void send(KeyValue kv, long revision) {
      out.onNext(LeaderResponse.newBuilder().setHeader(headers.at(revision)).setKv(kv).build());
    }
  }
}
