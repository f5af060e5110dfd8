package io.lodestone.peer;

import static com.google.common.base.Preconditions.checkArgument;

import io.lodestone.api.ClusterId;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.api.raftpb.Message;
import io.lodestone.api.raftpb.MessageType;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Proposes log entries to a cluster of etcd without being a member of it. The requests name no peer
 * URL and no term, so the member adds no remote and keeps its leader. Has no threads. Thread-safe.
 */
@NullMarked
public final class ProposalSender {
  private static final long NO_MEMBER = 0;

  private final Optional<PeerTlsSettings> tls;
  private final BlockingPost post;

  /**
   * A member's peer port.
   *
   * @param peerUrl begins with http or https
   */
  public record Target(ClusterId clusterId, long memberId, String peerUrl) {}

  /**
   * @param timeout limits connecting, and again waiting for the response
   */
  public ProposalSender(Optional<PeerTlsSettings> tls, Duration timeout) {
    this.tls = tls;
    this.post = new BlockingPost(tls.map(PeerTlsSettings::context), timeout);
  }

  /**
   * Proposes an entry of less than 12 KiB. When this returns, the member's Raft node has taken it,
   * but may still drop it. After a timeout, the member may take it at any later time.
   */
  public void propose(Target target, Entry entry) throws IOException, InterruptedException {
    send(target, Message.newBuilder().setType(MessageType.MsgProp).addEntries(entry));
  }

  /** Opens a sender for proposals of any size, which has threads. The caller closes it. */
  public Batches openBatches() {
    return new Batches(new PeerClient(tls));
  }

  /** Proposes several entries in one message, which the leader appends together or not at all. */
  public static final class Batches implements AutoCloseable {
    private final PeerClient client;

    private Batches(PeerClient client) {
      this.client = client;
    }

    /** Has the outcomes of {@link ProposalSender#propose}. */
    public void propose(Target target, List<Entry> entries)
        throws IOException, InterruptedException {
      Message.Builder proposal =
          Message.newBuilder().setType(MessageType.MsgProp).addAllEntries(entries);
      client.send(encode(target, proposal), sender(target), target.peerUrl());
    }

    @Override
    public void close() {
      client.close();
    }
  }

  private static byte[] encode(Target target, Message.Builder message) {
    return message.setFrom(NO_MEMBER).setTo(target.memberId()).build().toByteArray();
  }

  private static PeerIdentity sender(Target target) {
    return new PeerIdentity(target.clusterId(), NO_MEMBER, List.of());
  }

  /** Fails unless the member would take a proposal. Changes nothing. */
  public void probe(Target target) throws IOException, InterruptedException {
    // The member checks the cluster and the recipient, and Raft drops a non-member's response.
    send(target, Message.newBuilder().setType(MessageType.MsgHeartbeatResp));
  }

  private void send(Target target, Message.Builder message)
      throws IOException, InterruptedException {
    byte[] body = encode(target, message);
    checkArgument(body.length <= BlockingPost.MOST_BYTES, "a message of %s bytes", body.length);
    int status = post.send(URI.create(target.peerUrl() + "/raft"), sender(target).headers(), body);
    if (status != HttpURLConnection.HTTP_NO_CONTENT) {
      throw new PeerClient.RefusedException(target.peerUrl(), status);
    }
  }
}
