package io.lodestone.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.raftpb.Message;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a Raft learner with the other members. It listens on the peer port, reads the streams of
 * each member, and sends its own messages as HTTP posts. Thread-safe.
 */
public final class LearnerNetwork implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LearnerNetwork.class);

  /** Other members give up after 5 s without a heartbeat. */
  private static final long BEAT_MILLIS = 1500;

  private final PeerIdentity self;
  private final PeerInbox inbox;
  private final PeerClient client;
  private final HeartbeatStreams outbound = new HeartbeatStreams();
  private final Map<Long, Peer> peers = new ConcurrentHashMap<>();
  private final PeerServer port;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Threads.daemons("peer-timer"));

  /** Another member, with the connections to it. */
  private record Peer(List<String> urls, List<InboundStream> streams, PeerSendQueue postbox) {
    Peer movedTo(List<String> now) {
      streams.forEach(stream -> stream.moved(now));
      postbox.moved(now);
      return new Peer(now, streams, postbox);
    }
  }

  /**
   * Opens no connection yet.
   *
   * @param client the caller closes it, after this
   * @param socket the caller closes it, after this
   * @param spool a directory with free space for the cluster's database
   */
  public LearnerNetwork(
      PeerIdentity self,
      PeerClient client,
      PeerSocket socket,
      Path spool,
      PeerInbox inbox,
      PeerQueries answers) {
    this.self = self;
    this.client = client;
    this.inbox = inbox;
    this.port = new PeerServer(socket, self, spool, inbox, outbound, this::version, answers);
  }

  /** Listens from now on. */
  public void start() {
    port.start();
    PeriodicTasks.withFixedDelay(timer, Duration.ofMillis(BEAT_MILLIS), this::beat);
  }

  private void beat() {
    outbound.beat();
    peers.values().forEach(peer -> peer.streams().forEach(InboundStream::breakIfSilent));
  }

  /**
   * Connects to {@code member} at its peer URLs from now on. Ignores the replica itself, and
   * members without URLs.
   */
  public synchronized void know(Member member) {
    List<String> urls = List.copyOf(member.getPeerURLsList());
    long id = member.getID();
    if (id == self.memberId() || urls.isEmpty()) {
      return;
    }
    Optional<Peer> known = Optional.ofNullable(peers.get(id));
    if (known.isEmpty()) {
      peers.put(id, meet(id, urls));
    } else if (!known.get().urls().equals(urls)) {
      peers.put(id, known.get().movedTo(urls));
    }
  }

  private Peer meet(long id, List<String> urls) {
    List<InboundStream> streams =
        List.of(stream(StreamKind.APPEND, id, urls), stream(StreamKind.MESSAGE, id, urls));
    streams.forEach(InboundStream::start);
    return new Peer(urls, streams, new PeerSendQueue(client, self, urls));
  }

  private InboundStream stream(StreamKind kind, long id, List<String> urls) {
    return new InboundStream(client, kind, self, id, urls, inbox);
  }

  /** Closes the connections to a member that was removed. */
  public synchronized void removePeer(long id) {
    Optional.ofNullable(peers.remove(id))
        .ifPresent(peer -> peer.streams().forEach(InboundStream::close));
  }

  /** The ids of the members with connections. */
  public List<Long> known() {
    return List.copyOf(peers.keySet());
  }

  /** Posts a message to the member it is for; it may get lost. Never blocks. */
  public void send(Message message) {
    Optional.ofNullable(peers.get(message.getTo())).ifPresent(peer -> peer.postbox().post(message));
  }

  /**
   * Returns the version that another member reports. The leader chooses the cluster's version by
   * its oldest member, which must not be this replica.
   */
  private Optional<PeerVersion> version() {
    try {
      for (Peer peer : peers.values()) {
        Optional<PeerVersion> told = version(peer.urls().get(0));
        if (told.isPresent()) {
          return told;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Optional.empty();
  }

  private Optional<PeerVersion> version(String peerUrl) throws InterruptedException {
    try {
      return client.version(peerUrl);
    } catch (IOException e) {
      LOG.atDebug()
          .addKeyValue("url", peerUrl)
          .setCause(e)
          .log("a member did not return its version");
      return Optional.empty();
    }
  }

  /** Ends all connections. */
  @Override
  public synchronized void close() {
    timer.shutdownNow();
    known().forEach(this::removePeer);
    port.close();
  }

  /**
   * Sends messages to one other member, one after another, as HTTP posts. If too many messages
   * wait, the oldest is dropped, since a learner's later messages replace earlier ones.
   * Thread-safe, never blocks.
   */
  private static final class PeerSendQueue {
    private static final Logger LOG = LoggerFactory.getLogger(PeerSendQueue.class);
    private static final int MOST = 64;

    private final PeerClient client;
    private final PeerIdentity self;
    private final Object lock = new Object();
    private volatile List<String> urls;
    private int next;

    @GuardedBy("lock")
    private final Deque<Message> waiting = new ArrayDeque<>();

    @GuardedBy("lock")
    private boolean posting;

    PeerSendQueue(PeerClient client, PeerIdentity self, List<String> urls) {
      this.client = client;
      this.self = self;
      this.urls = urls;
    }

    void moved(List<String> nowAt) {
      urls = nowAt;
    }

    void post(Message message) {
      synchronized (lock) {
        waiting.add(message);
        if (waiting.size() > MOST) {
          waiting.remove();
        }
        if (posting) {
          return;
        }
        posting = true;
      }
      postNext();
    }

    private void postNext() {
      Message message;
      synchronized (lock) {
        if (waiting.isEmpty()) {
          posting = false;
          return;
        }
        message = waiting.remove();
      }
      List<String> known = urls;
      String url = known.get(Math.floorMod(next, known.size()));
      var unused =
          client
              .post(message.toByteArray(), self, url)
              .handle(
                  (status, failure) -> {
                    answered(url, status, failure);
                    postNext();
                    return null;
                  });
    }

    /**
     * Handles the response to a message. Only one message is sent at a time, so that {@code next}
     * has one owner at a time too.
     */
    private void answered(String url, Integer status, Throwable failure) {
      if (failure != null) {
        next++;
        LOG.atDebug().addKeyValue("peer-url", url).setCause(failure).log("cannot reach a member");
      } else if (status != HttpURLConnection.HTTP_NO_CONTENT) {
        LOG.atDebug().addKeyValue("peer-url", url).addKeyValue("status", status).log("refused");
      }
    }
  }
}
