package io.lodestone.migrate.shipping;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.api.raftpb.Message;
import io.lodestone.api.raftpb.MessageType;
import io.lodestone.migrate.cluster.LogRequests;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Decides what the leader sends to each follower, and when entries are committed. It first probes
 * the followers' logs, and then leads from a position that all have.
 *
 * <p>Nobody else can be elected, so the leader simply adopts any higher term that a follower has
 * reached by campaigning. The term of its entries stays. Every heartbeat is an empty append, which
 * also finds lost messages. Thread-safe.
 */
final class LeaderState {
  private static final long HEARTBEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** How long a new commit index waits for entries with which it can travel. */
  private static final long COMMIT_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

  private static final int MESSAGE_BYTES = 1 << 20;
  private static final int MOST_HELD = 256;

  private final long self;
  private final Map<Long, Follower> followers = new LinkedHashMap<>();
  private final List<Entry> uncommitted = new ArrayList<>();

  /** Proposals that came before the leader had a position. */
  private final List<Entry> held = new ArrayList<>();

  /** The position that is probed, or after which the leader appends. */
  private LogPosition start = new LogPosition(Long.MAX_VALUE, Long.MAX_VALUE);

  private boolean leading;
  private boolean resigned;
  private boolean commitsOnSending;
  private long term = 1;
  private long entryTerm;
  private long commit;
  private long announceable = Long.MAX_VALUE;

  /** Followers learn at once that entries up to this index are committed. */
  private long urgentIndex;

  private Optional<LodestoneException> failure = Optional.empty();

  /**
   * A follower's answer to a probe.
   *
   * @param index if it matches, the probed index, or the follower's commit index if that is higher;
   *     otherwise about where its log ends
   */
  record ProbeAnswer(boolean matches, long index) {}

  private static final class Follower {
    final Deque<Message> readAnswers = new ArrayDeque<>();
    Optional<ProbeAnswer> answer = Optional.empty();
    long match;
    long next;
    long sentCommit;
    long sentNanos = System.nanoTime() - HEARTBEAT_NANOS;
  }

  LeaderState(long self, Collection<Long> members) {
    this.self = self;
    members.forEach(member -> followers.put(member, new Follower()));
  }

  /** Stops leading, and asks every follower whether it has this entry. */
  synchronized void probe(LogPosition position) {
    leading = false;
    start = position;
    uncommitted.clear();
    for (Follower follower : followers.values()) {
      follower.answer = Optional.empty();
      follower.sentNanos = System.nanoTime() - HEARTBEAT_NANOS;
    }
    notifyAll();
  }

  /** The answers to the last probe so far. */
  synchronized List<ProbeAnswer> answers() {
    return followers.values().stream().flatMap(follower -> follower.answer.stream()).toList();
  }

  /** Leads after a position that every follower has, with entries of {@code newTerm}. */
  synchronized void lead(LogPosition position, long newTerm) {
    leading = true;
    start = position;
    entryTerm = newTerm;
    term = Math.max(term, newTerm);
    commit = position.index();
    for (Follower follower : followers.values()) {
      follower.match = commit;
      follower.next = commit + 1;
      follower.sentCommit = 0;
    }
    append(List.of(LogRequests.NOTHING));
    append(held);
    held.clear();
    hurry();
  }

  /** Gives the entries their index and term, and lets them be sent. */
  synchronized void append(List<Entry> entries) {
    for (Entry entry : entries) {
      uncommitted.add(entry.toBuilder().setIndex(lastIndex() + 1).setTerm(entryTerm).build());
    }
    notifyAll();
  }

  synchronized long lastIndex() {
    return commit + uncommitted.size();
  }

  /** Lets followers apply everything appended so far without delay. */
  synchronized void hurry() {
    urgentIndex = lastIndex();
    notifyAll();
  }

  /** The followers that have not answered the probe, or lack the entry {@code index}. */
  synchronized List<Long> behind(long index) {
    return followers.entrySet().stream()
        .filter(one -> leading ? one.getValue().match < index : one.getValue().answer.isEmpty())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Waits until no follower is {@link #behind}. Returns false if that takes longer. */
  synchronized boolean await(long index, Duration longest) throws InterruptedException {
    long deadline = System.nanoTime() + longest.toNanos();
    while (failure.isEmpty() && !behind(index).isEmpty() && deadline - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
    }
    if (failure.isPresent()) {
      throw failure.get();
    }
    return behind(index).isEmpty();
  }

  /** Makes {@link #await} fail. The first reason counts. */
  synchronized void fail(LodestoneException reason) {
    failure = failure.or(() -> Optional.of(reason));
    notifyAll();
  }

  /** Waits until a message for {@code member} is due, and returns it. */
  synchronized Message nextMessage(long member) throws InterruptedException {
    Follower follower = follower(member);
    while (nanosUntilDue(follower) > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, nanosUntilDue(follower));
    }
    return follower.readAnswers.isEmpty() ? nextAppend(member) : follower.readAnswers.remove();
  }

  private long nanosUntilDue(Follower follower) {
    if (resigned) {
      return Long.MAX_VALUE;
    }
    if (!follower.readAnswers.isEmpty()) {
      return 0;
    }
    long idle = System.nanoTime() - follower.sentNanos;
    if (!leading) {
      return HEARTBEAT_NANOS - idle;
    }
    long announced = announcedCommit();
    if (follower.next <= lastIndex() || follower.sentCommit < Math.min(announced, urgentIndex)) {
      return 0;
    }
    return (follower.sentCommit < announced ? COMMIT_DELAY_NANOS : HEARTBEAT_NANOS) - idle;
  }

  private Message nextAppend(long member) {
    Follower follower = follower(member);
    follower.sentNanos = System.nanoTime();
    Message.Builder append = message(MessageType.MsgApp, member);
    if (!leading) {
      return append.setIndex(start.index()).setLogTerm(start.term()).build();
    }
    long previous = follower.next - 1;
    append.setIndex(previous).setLogTerm(previous == start.index() ? start.term() : entryTerm);
    for (int bytes = 0; follower.next <= lastIndex() && bytes < MESSAGE_BYTES; follower.next++) {
      Entry entry = uncommitted.get((int) (follower.next - commit - 1));
      append.addEntries(entry);
      bytes += entry.getSerializedSize();
    }
    follower.sentCommit =
        commitsOnSending ? Math.min(follower.next - 1, announceable) : announcedCommit();
    return append.setCommit(follower.sentCommit).build();
  }

  /**
   * From now on, a sole follower gets entries together with their commit, which saves a round trip.
   * Several followers do not: one could apply what another never gets.
   */
  synchronized void commitOnSending() {
    commitsOnSending = followers.size() == 1;
  }

  /** From now on, followers learn of further commits only from the {@link #lastAppends}. */
  synchronized void withholdCommits() {
    announceable = announcedCommit();
  }

  private long announcedCommit() {
    return Math.min(commit, announceable);
  }

  /**
   * A message for each follower that brings the {@code last} entries and commits them. A member
   * then syncs the commit before it applies them. From 3.6 on, one that lost the commit of the
   * placeholders' removal in a crash would refuse them, and still need their votes. So {@link
   * #nextMessage} sends nothing more: an append would bring the entries without their commit, and
   * the answer to a read could be older than the next leader's writes.
   */
  synchronized List<Message> lastAppends(List<Entry> last) {
    resigned = true;
    append(last);
    List<Message> appends = new ArrayList<>();
    for (long member : followers.keySet()) {
      appends.add(
          message(MessageType.MsgApp, member)
              .setIndex(commit)
              .setLogTerm(entryTerm)
              .addAllEntries(uncommitted)
              .setCommit(lastIndex())
              .build());
    }
    return appends;
  }

  /** Begins a message to {@code member} in the current term. */
  synchronized Message.Builder message(MessageType type, long member) {
    return Message.newBuilder().setType(type).setFrom(self).setTo(member).setTerm(term);
  }

  /** Raises the term of messages to at least {@code least}. */
  synchronized void adoptTerm(long least) {
    term = Math.max(term, least);
  }

  /** Called if a message may not have reached {@code member}. */
  synchronized void resend(long member) {
    Follower follower = follower(member);
    follower.next = follower.match + 1;
  }

  /** Takes a follower's message. */
  synchronized void receive(Message message) {
    if (!followers.containsKey(message.getFrom())) {
      return;
    }
    // A vote that is only considered has a term that its sender has not reached.
    if (message.getType() != MessageType.MsgPreVote) {
      adoptTerm(message.getTerm());
    }
    switch (message.getType()) {
      case MsgAppResp -> appended(message);
      case MsgProp -> message.getEntriesList().forEach(this::proposed);
      case MsgReadIndex -> read(message);
      default -> {} // Requests for votes get no answer.
    }
    notifyAll();
  }

  private void appended(Message answer) {
    Follower follower = follower(answer.getFrom());
    if (!leading) {
      if (answer.getReject() && answer.getIndex() == start.index()) {
        follower.answer = Optional.of(new ProbeAnswer(false, answer.getRejectHint()));
      } else if (!answer.getReject() && answer.getIndex() >= start.index()) {
        follower.answer = Optional.of(new ProbeAnswer(true, answer.getIndex()));
      }
    } else if (answer.getReject()) {
      rejected(answer);
    } else if (answer.getIndex() > follower.match && answer.getIndex() <= lastIndex()) {
      follower.match = answer.getIndex();
      follower.next = Math.max(follower.next, follower.match + 1);
      long everywhere = followers.values().stream().mapToLong(one -> one.match).min().orElseThrow();
      uncommitted.subList(0, (int) (everywhere - commit)).clear();
      commit = everywhere;
    }
  }

  private void rejected(Message answer) {
    // A late answer to a probe has the index at which this term starts.
    if (answer.getIndex() > start.index()
        && answer.getIndex() <= follower(answer.getFrom()).match) {
      fail(
          new LodestoneException(
                  "member "
                      + Long.toHexString(answer.getFrom())
                      + " of the destination has lost entries that it had stored",
                  "check its disk, then resume the migration, which sends it a snapshot")
              .remediedBy(MigrationRemedy.RUN));
    }
    resend(answer.getFrom());
  }

  private void proposed(Entry entry) {
    ProposalKind kind = ProposalKind.of(entry);
    if (kind == ProposalKind.OUT_OF_SPACE) {
      fail(
          new LodestoneException(
                  "the destination has reached its quota",
                  "restart its members with a larger --quota-backend-bytes, then resume the migration")
              .remediedBy(MigrationRemedy.RUN));
    } else if (kind == ProposalKind.HARMLESS && leading) {
      append(List.of(entry));
      hurry();
    } else if (kind == ProposalKind.HARMLESS && held.size() < MOST_HELD) {
      held.add(entry);
    }
  }

  private void read(Message request) {
    Follower follower = follower(request.getFrom());
    if (leading && follower.readAnswers.size() < MOST_HELD) {
      follower.readAnswers.add(
          message(MessageType.MsgReadIndexResp, request.getFrom())
              .setIndex(commit)
              .addAllEntries(request.getEntriesList())
              .build());
      urgentIndex = Math.max(urgentIndex, commit);
    }
  }

  private Follower follower(long member) {
    return Objects.requireNonNull(followers.get(member));
  }
}
