package io.lodestone.peer;

import io.lodestone.api.raftpb.Message;
import io.lodestone.api.raftpb.MessageType;
import java.io.DataInputStream;

/** The two kinds of stream that a member opens at every other one, to receive its messages. */
enum StreamKind {
  /** Appended entries, shortened: see {@link AppendStreamReader}. */
  APPEND("msgapp") {
    @Override
    MessageReader reader(DataInputStream in, long from, long to) {
      return new AppendStreamReader(in, from, to);
    }

    @Override
    byte[] heartbeat() {
      return new byte[] {AppendStreamReader.HEARTBEAT};
    }
  },

  /**
   * All other messages, and appended entries while the stream for these is not open: {@link
   * LengthPrefixedMessages}.
   */
  MESSAGE("message") {
    @Override
    MessageReader reader(DataInputStream in, long from, long to) {
      return () ->
          LengthPrefixedMessages.read(in, Message.parser(), LengthPrefixedMessages.MOST_BYTES);
    }

    @Override
    byte[] heartbeat() {
      return LengthPrefixedMessages.of(NOTHING);
    }
  };

  /**
   * The heartbeat on a stream for messages. Its zeros are set explicitly, since etcd writes them
   * too.
   */
  private static final Message NOTHING =
      Message.newBuilder()
          .setType(MessageType.MsgHeartbeat)
          .setTo(0)
          .setFrom(0)
          .setTerm(0)
          .setLogTerm(0)
          .setIndex(0)
          .setCommit(0)
          .setReject(false)
          .setRejectHint(0)
          .build();

  private final String path;

  StreamKind(String path) {
    this.path = path;
  }

  /**
   * The path of the request that opens the stream, which ends with the id of the requesting member.
   */
  String path(long asker) {
    return "/raft/stream/" + path + "/" + Long.toHexString(asker);
  }

  static boolean isHeartbeat(Message message) {
    return message.getType() == MessageType.MsgHeartbeat
        && message.getFrom() == 0
        && message.getTo() == 0;
  }

  abstract MessageReader reader(DataInputStream in, long from, long to);

  /** Bytes to send if there is no message, so that the other side keeps the stream open. */
  abstract byte[] heartbeat();
}
