package io.lodestone.peer;

import io.lodestone.api.raftpb.Entry;
import io.lodestone.api.raftpb.Message;
import io.lodestone.api.raftpb.MessageType;
import java.io.DataInputStream;
import java.io.IOException;

/**
 * Reads the stream on which a leader sends appended Raft entries. Most messages contain only the
 * new entries and the commit index. Their term and position follow from the message before.
 *
 * <pre>{@code
 * u8 0                                                          a heartbeat
 * u8 1 | count u64 | count x (length u64 | Entry) | commit u64  the entries after those of the last message;
 *                                                               all have the term of that message
 * u8 2 | length u64 | Message                                   a complete message
 * }</pre>
 *
 * Numbers are big endian. Confined to one thread.
 */
final class AppendStreamReader implements MessageReader {
  static final byte HEARTBEAT = 0;
  private static final byte ENTRIES = 1;
  private static final byte COMPLETE = 2;

  private final DataInputStream in;
  private final long from;
  private final long to;
  private long term;
  private long index;

  AppendStreamReader(DataInputStream in, long from, long to) {
    this.in = in;
    this.from = from;
    this.to = to;
  }

  @Override
  public Message next() throws IOException {
    byte type = in.readByte();
    return switch (type) {
      case HEARTBEAT -> Message.newBuilder().setType(MessageType.MsgHeartbeat).build();
      case ENTRIES -> entries();
      case COMPLETE -> completeMessage();
      default -> throw new IOException("a member sent a message of unknown type " + type);
    };
  }

  private Message entries() throws IOException {
    Message.Builder message =
        Message.newBuilder()
            .setType(MessageType.MsgApp)
            .setFrom(from)
            .setTo(to)
            .setTerm(term)
            .setLogTerm(term)
            .setIndex(index);
    long room = LengthPrefixedMessages.MOST_BYTES;
    for (long left = in.readLong(); left != 0; left--) {
      Entry entry = LengthPrefixedMessages.read(in, Entry.parser(), room);
      room -= Long.BYTES + entry.getSerializedSize();
      message.addEntries(entry);
      index++;
    }
    return message.setCommit(in.readLong()).build();
  }

  private Message completeMessage() throws IOException {
    Message message =
        LengthPrefixedMessages.read(in, Message.parser(), LengthPrefixedMessages.MOST_BYTES);
    term = message.getTerm();
    int count = message.getEntriesCount();
    index = count == 0 ? message.getIndex() : message.getEntries(count - 1).getIndex();
    return message;
  }
}
