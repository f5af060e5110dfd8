package io.lodestone.peer;

import io.lodestone.api.raftpb.Message;
import java.io.IOException;

/** Reads the messages that a member sends on one stream. Confined to one thread. */
@FunctionalInterface
interface MessageReader {
  /** Waits for the next message; fails with an EOFException if the stream ends. */
  Message next() throws IOException;
}
