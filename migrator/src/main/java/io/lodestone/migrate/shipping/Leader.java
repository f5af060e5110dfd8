package io.lodestone.migrate.shipping;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.api.raftpb.Message;
import io.lodestone.api.raftpb.MessageType;
import io.lodestone.client.TlsOptions;
import io.lodestone.etcdfile.db.DatabaseBuilder;
import io.lodestone.etcdfile.db.RecordedRaftState;
import io.lodestone.etcdfile.wal.NewClusterLog;
import io.lodestone.migrate.cluster.LogRequests;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.shipping.LeaderState.ProbeAnswer;
import io.lodestone.peer.PeerClient;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Leads the members of a destination that was seeded with {@link Placeholders}: finds out where
 * their logs agree, and replicates entries and snapshots, until the {@link Handover}. Confined to
 * the migration's thread.
 */
final class Leader implements AutoCloseable {
  private static final Duration SLICE = Duration.ofMillis(50);

  /** A member that refuses the connection for so long is not just starting. */
  private static final Duration REFUSAL = Duration.ofSeconds(5);

  private final Placeholders cluster;
  private final Map<Long, String> followers;
  private final TlsOptions tls;
  private final Journal journal;
  private final TermHistory terms;
  private final LeaderState state;
  private final LeaderNetwork network;
  private final Runnable checkpoint;
  private final Consumer<String> waiting;
  private final List<Entry> removals;
  private Duration timeout;

  /**
   * Contacts no member yet.
   *
   * @param tls for peer URLs with https
   * @param timeout how long a member may be away
   * @param checkpoint called often while waiting; ends the wait by failing
   * @param waiting is told which member is waited for, and why
   */
  public Leader(
      Placeholders cluster,
      TlsOptions tls,
      Journal journal,
      Duration timeout,
      Runnable checkpoint,
      Consumer<String> waiting) {
    this.waiting = waiting;
    this.cluster = cluster;
    this.followers = cluster.followers();
    this.tls = tls;
    this.journal = journal;
    this.terms = new TermHistory(journal, cluster.seedPosition());
    this.state = new LeaderState(cluster.leader(), followers.keySet());
    this.network = new LeaderNetwork(cluster, tls, state);
    this.timeout = timeout;
    this.checkpoint = checkpoint;
    this.removals = cluster.ids().stream().map(LogRequests::removeMember).toList();
  }

  /**
   * Waits for all members, and leads from the last entry that all have.
   *
   * @return false if a member lacks entries that another has applied; then only {@link #install}
   *     lets the migration lead
   */
  public boolean start() throws IOException, InterruptedException {
    network.start();
    long index = logEnds().getMin();
    for (Optional<LogPosition> first = terms.termOf(index);
        first.isPresent();
        first = terms.termOf(index)) {
      LogPosition common = new LogPosition(index, first.get().term());
      List<ProbeAnswer> answers = probe(common);
      if (answers.stream().anyMatch(one -> one.matches() && one.index() > common.index())) {
        return false;
      }
      if (answers.stream().allMatch(ProbeAnswer::matches)) {
        state.lead(common, terms.begin(index + 1));
        replicate(List.of());
        return true;
      }
      index = first.get().index() - 1; // That term had not reached all members.
    }
    return false;
  }

  private LongSummaryStatistics logEnds() throws InterruptedException {
    return probe(new LogPosition(Long.MAX_VALUE, Long.MAX_VALUE)).stream()
        .mapToLong(ProbeAnswer::index)
        .summaryStatistics();
  }

  private List<ProbeAnswer> probe(LogPosition position) throws InterruptedException {
    state.probe(position);
    await(position.index());
    return state.answers();
  }

  /** Appends entries. When this returns, every member has them on disk. */
  void replicate(List<Entry> entries) throws InterruptedException {
    state.append(entries);
    await(state.lastIndex());
  }

  /** Lets the members apply at once what is replicated. */
  void hurry() {
    state.hurry();
  }

  /** See {@link LeaderState#commitOnSending}. */
  void commitOnSending() {
    state.commitOnSending();
  }

  void limitTimeout(Duration limit) {
    timeout = limit;
  }

  /**
   * Replaces the data of every member by a Raft snapshot, and leads from there.
   *
   * @param file is finished here
   * @param leastIndex the snapshot gets at least this index
   */
  void install(DatabaseBuilder builder, Path file, long authRevision, long leastIndex)
      throws IOException, InterruptedException {
    long index = Math.max(logEnds().getMax() + 1, leastIndex);
    List<Member> members = announcedMembers();
    LogPosition position = new LogPosition(index, terms.begin(index));
    state.adoptTerm(position.term());
    builder.finishMember(new RecordedRaftState(index, position.term(), members));
    builder.close();
    io.lodestone.api.raftpb.Snapshot snapshot =
        new NewClusterLog(cluster.seeded().clusterId(), members)
            .raftSnapshot(index, position.term());
    for (long member : followers.keySet()) {
      checkpoint.run();
      send(state.message(MessageType.MsgSnap, member).setSnapshot(snapshot).build(), file);
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!probe(position).stream().allMatch(ProbeAnswer::matches)) {
      if (System.nanoTime() - deadline > 0) {
        throw failure("a member of the destination did not accept the new snapshot");
      }
      checkpoint.run();
      TimeUnit.MILLISECONDS.sleep(SLICE.toMillis());
    }
    journal.record(Event.USERS_COPIED, Map.of("authRevision", Long.toString(authRevision)));
    state.lead(position, position.term());
    replicate(List.of());
  }

  private void send(Message snapshot, Path file) throws InterruptedException {
    try {
      network.link(snapshot.getTo()).sendSnapshot(snapshot, file);
    } catch (IOException e) {
      throw failure(url(snapshot.getTo()) + " did not accept the snapshot: " + reason(e));
    }
  }

  /**
   * Members announce their client URLs only when they start, so a snapshot must keep what any of
   * them knows. The placeholders are among the result.
   */
  private List<Member> announcedMembers() throws InterruptedException {
    Map<List<String>, Member> announced = new HashMap<>();
    for (long member : followers.keySet()) {
      try {
        network.link(member).members().stream()
            .filter(known -> known.getClientURLsCount() > 0)
            .forEach(known -> announced.put(known.getPeerURLsList(), known));
      } catch (IOException e) {
        throw failure(url(member) + " does not list the members: " + reason(e));
      }
    }
    return cluster.seeded().membersById().stream()
        .map(
            seeded ->
                announced.getOrDefault(seeded.getPeerURLsList(), seeded).toBuilder()
                    .setID(seeded.getID())
                    .build())
        .toList();
  }

  /** From now on, members learn of further commits only when this leader {@link #resign}s. */
  void withholdCommits() {
    state.withholdCommits();
  }

  /**
   * Stops leading, and sends the removal of the placeholders once. Returns the member that is to be
   * elected.
   */
  long resign() throws InterruptedException {
    state.withholdCommits();
    // The heir comes last, so that the others know of the removals when it asks for their votes.
    List<Message> appends = state.lastAppends(removals);
    for (int member = appends.size() - 1; member >= 0; member--) {
      boolean unused = network.delivers(appends.get(member));
    }
    return appends.get(0).getTo();
  }

  /** Asks {@code heir} to campaign. It ignores the request until it has applied the removals. */
  void requestCampaign(long heir) throws InterruptedException {
    // In its own name, since it then refuses messages of a placeholder.
    Message request = state.message(MessageType.MsgTimeoutNow, heir).setFrom(heir).build();
    boolean unused = network.delivers(request);
  }

  /** Closes this leader, and returns one that is not started yet. */
  Leader successor() {
    close();
    return new Leader(cluster, tls, journal, timeout, checkpoint, waiting);
  }

  boolean isFollower(long member) {
    return followers.containsKey(member);
  }

  Duration timeout() {
    return timeout;
  }

  private void await(long index) throws InterruptedException {
    long begun = System.nanoTime();
    long refusedSince = begun;
    while (!state.await(index, SLICE)) {
      checkpoint.run();
      long now = System.nanoTime();
      List<Long> behind = state.behind(index);
      if (!behind.isEmpty() && now - begun > TimeUnit.SECONDS.toNanos(1)) {
        waiting.accept(
            "the destination's member at " + url(behind.get(0)) + lastError(behind.get(0)));
      }
      Optional<Long> refusing = behind.stream().filter(this::refuses).findFirst();
      refusedSince = refusing.isPresent() ? refusedSince : now;
      if (now - refusedSince > REFUSAL.toNanos()) {
        throw refusal(refusing.orElseThrow());
      }
      if (now - begun > timeout.toNanos() && !behind.isEmpty()) {
        throw failure(
            "the destination's member at "
                + url(behind.get(0))
                + " has not answered for "
                + timeout.toSeconds()
                + " s"
                + lastError(behind.get(0)));
      }
    }
  }

  /** etcd closes the connection after a good handshake if the certificate lacks our address. */
  private String lastError(long member) {
    return network
        .link(member)
        .lastFailure()
        .map(
            failure ->
                ": "
                    + reason(failure)
                    + (url(member).startsWith("https") && !(failure instanceof ConnectException)
                        ? "; check that the peer certificate lists this machine's address"
                        : ""))
        .orElse("");
  }

  private boolean refuses(long member) {
    return network.link(member).lastFailure().filter(PeerClient::isRefusal).isPresent();
  }

  private LodestoneException refusal(long member) {
    return new LodestoneException(
            "the destination's member at "
                + url(member)
                + " refuses the migration: "
                + network.link(member).lastFailure().map(Leader::reason).orElse("no reason"),
            "start it on the directory that was written for it, and give the migration a"
                + " certificate that the peer port accepts")
        .remediedBy(MigrationRemedy.PEER_CERTIFICATE);
  }

  private static String reason(IOException failure) {
    return FailureText.reason(failure);
  }

  private String url(long member) {
    return Objects.requireNonNull(followers.get(member));
  }

  static LodestoneException failure(String message) {
    return new LodestoneException(
            message,
            "check that every member is running and that its peer URL is reachable from"
                + " here, then resume the migration")
        .remediedBy(MigrationRemedy.RUN);
  }

  @Override
  public void close() {
    network.close();
  }
}
