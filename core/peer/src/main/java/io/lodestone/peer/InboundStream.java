package io.lodestone.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.api.raftpb.Message;
import io.lodestone.concurrent.Threads;
import io.lodestone.peer.PeerMessage.RaftMessage;
import io.lodestone.peer.PeerMessage.RemovedFromCluster;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one of the streams on which another member sends its messages. It reads on a thread of its
 * own, and opens the stream again if it breaks. Thread-safe.
 */
final class InboundStream implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(InboundStream.class);
  private static final int BUFFER_BYTES = 64 << 10;

  /** etcd allows ten attempts a second. */
  private static final long PAUSE_MILLIS = 200;

  /** etcd sends a heartbeat every 5/3 s. */
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final PeerClient client;
  private final StreamKind kind;
  private final PeerIdentity self;
  private final long member;
  private final PeerInbox inbox;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread;
  private final Object lock = new Object();
  private volatile List<String> urls;

  /** Whether the reader waits for its member, not for space in the inbox. */
  private volatile boolean reading;

  private volatile long heardNanos;
  private volatile boolean connected;
  private volatile Optional<IOException> failure = Optional.empty();
  private int next;

  @GuardedBy("lock")
  private Optional<InputStream> open = Optional.empty();

  /** Makes a stream that reads nothing before {@link #start}. */
  InboundStream(
      PeerClient client,
      StreamKind kind,
      PeerIdentity self,
      long member,
      List<String> urls,
      PeerInbox inbox) {
    this.client = client;
    this.kind = kind;
    this.self = self;
    this.member = member;
    this.urls = urls;
    this.inbox = inbox;
    this.thread = Threads.daemon("peer-" + Long.toHexString(member) + "-" + kind.name(), this::run);
  }

  void start() {
    thread.start();
  }

  /** Sets the member's URLs from the next attempt on. */
  void moved(List<String> nowAt) {
    urls = nowAt;
  }

  boolean isOpen() {
    return connected;
  }

  /** Why the last attempt to open the stream has failed, if it has. */
  Optional<IOException> lastFailure() {
    return failure;
  }

  private void run() {
    try {
      do {
        readOnce();
      } while (!closed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void readOnce() throws InterruptedException {
    List<String> known = urls;
    String url = known.get(Math.floorMod(next++, known.size()));
    try (InputStream in = client.open(kind, self, member, url)) {
      if (hold(in)) {
        failure = Optional.empty();
        connected = true;
        read(new DataInputStream(new BufferedInputStream(in, BUFFER_BYTES)));
      }
    } catch (MemberRemovedException e) {
      inbox.put(new RemovedFromCluster(member));
    } catch (IOException e) {
      failure = connected ? Optional.empty() : Optional.of(e);
      LOG.atDebug().addKeyValue("peer-url", url).setCause(e).log("no stream from a member");
    } finally {
      reading = false;
      connected = false;
    }
  }

  private boolean hold(InputStream in) {
    synchronized (lock) {
      open = Optional.of(in);
      return closed.getCount() > 0;
    }
  }

  private void read(DataInputStream in) throws IOException, InterruptedException {
    MessageReader messages = kind.reader(in, member, self.memberId());
    while (true) {
      heardNanos = System.nanoTime();
      reading = true;
      Message message = messages.next();
      reading = false;
      if (!StreamKind.isHeartbeat(message)) {
        inbox.put(new RaftMessage(message));
      }
    }
  }

  /**
   * Closes the stream if nothing has arrived for too long, so that it is opened again. To be called
   * regularly.
   */
  void breakIfSilent() {
    if (reading && System.nanoTime() - heardNanos > SILENCE_NANOS) {
      breakOff();
    }
  }

  private void breakOff() {
    Optional<InputStream> broken;
    synchronized (lock) {
      broken = open;
      open = Optional.empty();
    }
    if (broken.isPresent()) {
      try {
        broken.get().close();
      } catch (IOException e) {
        LOG.atDebug().setCause(e).log("cannot close a broken stream");
      }
    }
  }

  /** Ends the stream, but does not wait for the thread. */
  @Override
  public void close() {
    closed.countDown();
    breakOff();
    thread.interrupt();
  }
}
