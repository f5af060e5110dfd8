package io.lodestone.migrate.proof;

import com.google.protobuf.ByteString;
import io.lodestone.api.FailureText;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.KeyspaceWatch;
import io.lodestone.concurrent.Threads;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A SHA-256 over everything that one member applies after a revision, as its watch reports it. The
 * watch is never resumed: a member that was away may have come back with other data. Thread-safe.
 */
final class MemberDigest implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberDigest.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final EtcdConnection cluster;
  private final Endpoint member;
  private final Thread thread = Threads.daemon("migrate-digest", this::run);
  private final MessageDigest sha256 = newSha256();
  private long reached;
  private boolean betweenRevisions = true;
  private boolean broken;

  MemberDigest(EtcdConnection cluster, Endpoint member, long after) {
    this.cluster = cluster;
    this.member = member;
    this.reached = after;
  }

  void start() {
    thread.start();
  }

  private void run() {
    try (KeyspaceWatch watch =
        KeyspaceWatch.open(cluster, member, KeyRange.all(), reached() + 1, TIMEOUT)) {
      Optional<WatchResponse> response = watch.poll(TIMEOUT);
      while (!isBroken() && response.filter(WatchResponse::getCanceled).isEmpty()) {
        response.ifPresent(this::add);
        response = watch.poll(TIMEOUT);
      }
    } catch (LodestoneException e) {
      LOG.atInfo()
          .addKeyValue("member", member)
          .addKeyValue("reason", FailureText.reason(e))
          .log("a running digest has ended");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      end();
    }
  }

  private synchronized void add(WatchResponse response) {
    for (Event event : response.getEventsList()) {
      update(sha256, event);
      reached = event.getKv().getModRevision();
    }
    betweenRevisions = !response.getFragment();
    notifyAll();
  }

  private synchronized void end() {
    broken = true;
    notifyAll();
  }

  synchronized long reached() {
    return reached;
  }

  synchronized boolean isBroken() {
    return broken;
  }

  /** Ends the digest. Empty unless the member stands at exactly {@code last} by the deadline. */
  synchronized Optional<ByteString> finishAt(long last, long deadlineNanos)
      throws InterruptedException {
    while (!broken
        && !(reached >= last && betweenRevisions)
        && deadlineNanos - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
    }
    boolean complete = !broken && reached == last && betweenRevisions;
    broken = true;
    return complete ? Optional.of(ByteString.copyFrom(sha256.digest())) : Optional.empty();
  }

  static void update(MessageDigest digest, Event event) {
    byte[] row = event.getKv().toByteArray();
    digest.update(
        ByteBuffer.allocate(2 * Integer.BYTES)
            .putInt(event.getTypeValue())
            .putInt(row.length)
            .array());
    digest.update(row);
  }

  static MessageDigest newSha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
