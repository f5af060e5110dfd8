package io.lodestone.peer;

import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.raftpb.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A leader's connection to one follower. Messages are posted, and the follower's own arrive on a
 * stream that the leader opens. So the leader needs no port. Thread-safe.
 */
@NullMarked
public final class FollowerLink implements AutoCloseable {
  private final PeerClient client;
  private final PeerIdentity leader;
  private final String peerUrl;
  private final InboundStream stream;

  /** Sends and reads nothing before {@link #start}. The follower's messages go to {@code inbox}. */
  public FollowerLink(
      PeerClient client, PeerIdentity leader, long member, String peerUrl, PeerInbox inbox) {
    this.client = client;
    this.leader = leader;
    this.peerUrl = peerUrl;
    this.stream =
        new InboundStream(client, StreamKind.MESSAGE, leader, member, List.of(peerUrl), inbox);
  }

  /** Begins to read the follower's messages. */
  public void start() {
    stream.start();
  }

  /**
   * Whether the follower can answer. Without a stream, it drops its messages, and repeats a
   * proposal only after seconds.
   */
  public boolean isListening() {
    stream.breakIfSilent();
    return stream.isOpen();
  }

  /** Why the stream could not be opened, if the last attempt has failed. */
  public Optional<IOException> lastFailure() {
    return stream.lastFailure();
  }

  /** The members as the follower knows them, without their ids. It needs no leader for that. */
  public List<Member> members() throws IOException, InterruptedException {
    return client.members(peerUrl);
  }

  /** Posts a message. When this returns, the follower's Raft node has taken it. */
  public void send(Message message) throws IOException, InterruptedException {
    client.send(message.toByteArray(), leader, peerUrl);
  }

  /** Sends a {@code MsgSnap} with its database. When this returns, the follower has stored both. */
  public void sendSnapshot(Message message, Path database)
      throws IOException, InterruptedException {
    client.sendSnapshot(LengthPrefixedMessages.of(message), database, leader, peerUrl);
  }

  @Override
  public void close() {
    stream.close();
  }
}
