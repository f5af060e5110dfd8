package io.lodestone.migrate.shipping;

import io.lodestone.api.raftpb.Message;
import io.lodestone.client.TlsOptions;
import io.lodestone.concurrent.Threads;
import io.lodestone.peer.FollowerLink;
import io.lodestone.peer.PeerClient;
import io.lodestone.peer.PeerIdentity;
import io.lodestone.peer.PeerInbox;
import io.lodestone.peer.PeerMessage;
import io.lodestone.peer.PeerTlsSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the messages of a {@link LeaderState}: one thread sends to each follower, and one
 * receives from all. Thread-safe.
 */
final class LeaderNetwork implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderNetwork.class);
  private static final long RETRY_MILLIS = 50;

  private final LeaderState state;
  private final PeerClient client;
  private final PeerInbox inbox = new PeerInbox();
  private final Map<Long, FollowerLink> links = new LinkedHashMap<>();
  private final List<Thread> threads = new ArrayList<>();

  LeaderNetwork(Placeholders cluster, TlsOptions tls, LeaderState state) {
    this.state = state;
    this.client = new PeerClient(Optional.of(PeerTlsSettings.ofClient(tls)));
    PeerIdentity self = new PeerIdentity(cluster.seeded().clusterId(), cluster.leader(), List.of());
    cluster
        .followers()
        .forEach(
            (member, url) -> {
              links.put(member, new FollowerLink(client, self, member, url, inbox));
              threads.add(
                  Threads.daemon("migrate-ship-" + Long.toHexString(member), () -> sendTo(member)));
            });
    threads.add(Threads.daemon("migrate-leader", this::receive));
  }

  void start() {
    links.values().forEach(FollowerLink::start);
    threads.forEach(Thread::start);
  }

  FollowerLink link(long member) {
    return Objects.requireNonNull(links.get(member));
  }

  private void sendTo(long member) {
    try {
      while (true) {
        if (!link(member).isListening() || !delivers(state.nextMessage(member))) {
          state.resend(member);
          TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Posts a message on the caller's thread. Returns false if its follower may not have it. */
  boolean delivers(Message message) throws InterruptedException {
    try {
      link(message.getTo()).send(message);
      return true;
    } catch (IOException e) {
      LOG.atDebug().setCause(e).log("cannot send a message to a member of the destination");
      return false;
    }
  }

  private void receive() {
    try {
      while (true) {
        inbox.poll(Duration.ofMinutes(1)).ifPresent(this::take);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void take(PeerMessage arrival) {
    if (arrival instanceof PeerMessage.RaftMessage said) {
      state.receive(said.message());
    } else {
      state.fail(new HandedOverException());
    }
  }

  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
    links.values().forEach(FollowerLink::close);
    client.close();
  }
}
