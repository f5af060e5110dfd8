package io.lodestone.replica.raft;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.api.raftpb.EntryType;
import io.lodestone.api.raftpb.Message;
import io.lodestone.api.raftpb.MessageType;
import io.lodestone.replica.remedy.ReplicaRemedy;
import java.util.List;
import java.util.Optional;

/**
 * Implements a member of a Raft group that never votes and never leads. It takes the leader's
 * messages, and returns the committed entries in order. Entries that are not committed are only in
 * memory, and may be lost at any time. Confined to one thread.
 *
 * <p>This learner acknowledges entries later than a Raft follower does. A follower acknowledges the
 * last entry that it has. The learner acknowledges the last entry that is <em>applied</em> and on
 * disk. The leader does not need a learner's acknowledgement to commit. So the only effect is that
 * the acknowledgement comes one message later. The learner does not answer a request for its vote.
 *
 * <p>If the learner was promoted to a voting member by mistake, the leader may be unable to commit
 * anything without it, not even its removal. Then the learner acknowledges the entries that it has
 * in memory, as a follower does. The learner may forget such an entry, but the cluster does not
 * lose it. The entry was committed because a majority acknowledged it, and a new leader needs the
 * votes of a majority. Two majorities always have a member in common. This member is not the
 * learner, which never votes. So it is another member, which has the entry on disk, and votes only
 * for a candidate that has the entry too.
 *
 * <pre>{@code
 * learner.step(message).ifPresent(reply -> send(reply));
 * List<Entry> entries = learner.committed(mostBytes);      // apply them, then
 * learner.applied(lastOfThem);                             // sync them, now or later, then
 * learner.synced(lastOfThem);
 * learner.acknowledgement().ifPresent(ack -> send(ack));
 * }</pre>
 */
public final class Learner {
  /**
   * The limit for entries in memory. Beyond it, no more entries are taken; the leader sends them
   * again.
   */
  private static final long MOST_UNAPPLIED_BYTES = 64 << 20;

  private final long id;
  private UnappliedEntries log;
  private long term;
  private long leader;
  private long commit;
  private long reportedIndex;
  private long matched;
  private long synced;

  /** Whether the leader expects a response, and whether there is new progress to report. */
  private boolean owes;

  private boolean owesMore;
  private boolean promoted;

  /** Continues after {@code applied}, the last entry that an earlier run has applied. */
  public Learner(long id, LogPosition applied) {
    this.id = id;
    restart(applied);
  }

  /**
   * Continues after a snapshot, which is on disk and has everything up to {@code applied}. Drops
   * the entries in memory.
   */
  public void restart(LogPosition applied) {
    log = new UnappliedEntries(applied);
    term = Math.max(term, applied.term());
    commit = applied.index();
    matched = applied.index();
    synced = applied.index();
    owes = leader != 0;
  }

  /** Records that the learner was promoted, so that the cluster counts on its acknowledgements. */
  public void promoted() {
    promoted = true;
    owes = leader != 0;
  }

  /** Takes a message, and returns the response to send now, if any. */
  public Optional<Message> step(Message message) {
    return switch (message.getType()) {
      case MsgApp -> ofLeader(message) ? append(message) : stale(message);
      case MsgHeartbeat -> ofLeader(message) ? Optional.of(heartbeat(message)) : stale(message);
      default -> Optional.empty();
    };
  }

  /** Whether a snapshot that ends at {@code position} has anything new. */
  public boolean wants(Message snapshot, LogPosition position) {
    return ofLeader(snapshot) && position.index() > log.before().index();
  }

  /**
   * Whether the message is from the present leader. Only a leader sends such messages; one of an
   * older term leads no more.
   */
  private boolean ofLeader(Message message) {
    if (message.getTerm() < term) {
      return false;
    }
    if (message.getTerm() > term) {
      matched = log.before().index();
    }
    term = message.getTerm();
    leader = message.getFrom();
    return true;
  }

  private Optional<Message> stale(Message message) {
    return Optional.of(
        Message.newBuilder()
            .setType(MessageType.MsgAppResp)
            .setTo(message.getFrom())
            .setFrom(id)
            .setTerm(term)
            .build());
  }

  /**
   * Answers a heartbeat. Its commit index is never beyond the entry that, as the leader believes,
   * the learner has acknowledged.
   *
   * @throws LodestoneException if the learner does not have that entry
   */
  private Message heartbeat(Message message) {
    if (message.getCommit() > log.before().index() && !promoted) {
      throw new LodestoneException(
              "the cluster knows that this replica had entry "
                  + message.getCommit()
                  + " of its log, but the data directory ends at entry "
                  + log.before().index(),
              "the directory was restored, or lost: let the replica leave its cluster, then"
                  + " start again")
          .remediedBy(ReplicaRemedy.LEAVE);
    }
    return reply(MessageType.MsgHeartbeatResp).setContext(message.getContext()).build();
  }

  private Optional<Message> append(Message message) {
    reportedIndex = Math.max(reportedIndex, message.getCommit());
    LogPosition previous = new LogPosition(message.getIndex(), message.getLogTerm());
    requireSame(previous);
    if (previous.index() > log.before().index() && !log.holds(previous)) {
      return Optional.of(rejection(previous));
    }
    if (log.sizeBytes() > MOST_UNAPPLIED_BYTES || !isUnbroken(message)) {
      return Optional.empty();
    }
    for (Entry entry : message.getEntriesList()) {
      LogPosition position = new LogPosition(entry.getIndex(), entry.getTerm());
      requireSame(position);
      if (position.index() > log.before().index()) {
        log.put(entry);
      }
    }
    long last = previous.index() + message.getEntriesCount();
    commit = Math.max(commit, Math.min(message.getCommit(), last));
    matched = last;
    owes = true;
    return Optional.empty();
  }

  private static boolean isUnbroken(Message message) {
    long index = message.getIndex();
    for (Entry entry : message.getEntriesList()) {
      index++;
      if (entry.getIndex() != index) {
        return false;
      }
    }
    return true;
  }

  /** Fails if a committed entry has changed, as far back as the learner knows them. */
  private void requireSame(LogPosition told) {
    boolean remembered = told.index() >= log.before().index() && told.index() <= commit;
    if (remembered && !log.holds(told)) {
      throw new LodestoneException(
              "entry "
                  + told.index()
                  + " of the cluster's log is of term "
                  + told.term()
                  + ", which is not what this replica knows to be committed there",
              "the cluster was restored or rebuilt meanwhile; to copy it as it is now, start"
                  + " again with an empty data directory")
          .remediedBy(ReplicaRemedy.DATA_DIR);
    }
  }

  /**
   * Refuses entries that do not continue the log. The leader continues after the hint, up to which
   * both logs certainly agree.
   */
  private Message rejection(LogPosition refused) {
    return reply(MessageType.MsgAppResp)
        .setIndex(refused.index())
        .setReject(true)
        .setRejectHint(log.before().index())
        .setLogTerm(log.before().term())
        .build();
  }

  /** Committed entries that are to be applied next, about {@code mostBytes} of them. */
  public List<Entry> committed(long mostBytes) {
    return log.first(commit, mostBytes);
  }

  /** Records that everything up to {@code position} is applied. */
  public void applied(LogPosition position) {
    log.applied(position);
  }

  /** Records that everything up to {@code position} is on disk as well. */
  public void synced(LogPosition position) {
    synced = position.index();
    owes = leader != 0;
    owesMore = true;
  }

  /** Whether all that is applied is on disk. */
  public boolean isSynced() {
    return synced == log.before().index();
  }

  /**
   * The acknowledgement to send to the leader; empty if it would report nothing new, or if a later
   * one will follow soon.
   */
  public Optional<Message> acknowledgement() {
    if (!owes || !(isSynced() || owesMore || promoted)) {
      return Optional.empty();
    }
    owes = false;
    owesMore = false;
    long index = promoted ? Math.max(matched, synced) : synced;
    return Optional.of(reply(MessageType.MsgAppResp).setIndex(index).build());
  }

  private Message.Builder reply(MessageType type) {
    return Message.newBuilder().setType(type).setTo(leader).setFrom(id).setTerm(term);
  }

  /**
   * Asks the leader, if known, to propose {@code request}. Whether that succeeds shows only in the
   * log.
   */
  public Optional<Message> proposal(ByteString request) {
    return leader == 0
        ? Optional.empty()
        : Optional.of(
            Message.newBuilder()
                .setType(MessageType.MsgProp)
                .setTo(leader)
                .setFrom(id)
                .addEntries(
                    Entry.newBuilder().setType(EntryType.EntryNormal).setData(request).build())
                .build());
  }

  /**
   * Whether everything is applied that a leader has reported as committed; false before the first
   * report.
   */
  public boolean isCurrent() {
    return reportedIndex > 0 && log.before().index() >= reportedIndex;
  }

  /** The last entry that is applied. */
  public LogPosition position() {
    return log.before();
  }
}
