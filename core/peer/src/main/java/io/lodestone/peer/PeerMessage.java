package io.lodestone.peer;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.raftpb.Message;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * A message or an event that {@link PeerInbox} queues: a Raft message, a database from the leader,
 * or a failure. Immutable, except for the future that comes with a database: the leader waits until
 * it completes.
 */
public sealed interface PeerMessage {

  /** A message of Raft. */
  record RaftMessage(Message message) implements PeerMessage {}

  /**
   * A complete database with the state at the log position in {@code message}. Until {@code taken}
   * completes, the leader waits and keeps its log. The file is then deleted.
   */
  record Database(Message message, Path file, CompletableFuture<Void> taken)
      implements PeerMessage {}

  /** The failure to store a database, which needs a person. */
  record StorageFailure(LodestoneException why) implements PeerMessage {}

  /** The member {@code by} says that this replica is no member any more. */
  record RemovedFromCluster(long by) implements PeerMessage {}
}
