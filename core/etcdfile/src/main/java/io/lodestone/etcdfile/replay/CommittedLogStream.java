package io.lodestone.etcdfile.replay;

import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.Request;
import io.lodestone.api.raftpb.ConfChange;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.auth.AuthStore;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.db.ItemReader;
import io.lodestone.etcdfile.wal.LogEntries;
import io.lodestone.etcdfile.wal.MemberLog;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AlarmState;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.SideState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Reads the changes that a member's Raft log adds to the member's database. Applies the entries
 * after the database's consistent index, as etcd would at boot. Confined to one thread.
 *
 * <p>Reads the log twice. Reads the database once, for the state of the keys that the entries may
 * touch. These go to temporary files if they do not fit in memory.
 */
public final class CommittedLogStream implements ItemReader<StreamItem>, AutoCloseable {
  private final LogScan survey;
  private final ReplayedKeys keys;
  private final LogReplay replay;
  private final LogEntries entries;

  /** The rest of what the current entry adds to the stream. */
  private ItemReader<StreamItem> changes = Optional::empty;

  private CommittedLogStream(
      LogScan survey, ReplayedKeys keys, LogReplay replay, LogEntries entries) {
    this.survey = survey;
    this.keys = keys;
    this.replay = replay;
    this.entries = entries;
  }

  /**
   * Reads {@code log} once and, if it has entries to apply up to {@code upTo}, the database.
   *
   * @param scratch where temporary files are made, if they are needed
   */
  public static CommittedLogStream open(
      EtcdDatabase database, MemberLog log, long upTo, Path scratch) throws IOException {
    long after = Math.max(database.consistentIndex(), log.snapshotIndex());
    return after(after, database.clusterVersion().orElse(""), database, log, upTo, scratch);
  }

  /** The same for a database that does not record its last entry and the cluster's version. */
  public static CommittedLogStream after(
      long after,
      String clusterVersion,
      EtcdDatabase database,
      MemberLog log,
      long upTo,
      Path scratch)
      throws IOException {
    LogScan survey;
    try (LogEntries entries = log.entries(after, upTo)) {
      survey = LogScan.of(database, clusterVersion, entries);
    }
    ReplayedKeys keys = new ReplayedKeys(survey.touched(), scratch);
    try {
      LogReplay replay = replay(database, survey, keys);
      return new CommittedLogStream(survey, keys, replay, log.entries(after, upTo));
    } catch (IOException | RuntimeException e) {
      keys.close();
      throw e;
    }
  }

  private static LogReplay replay(EtcdDatabase database, LogScan survey, ReplayedKeys keys)
      throws IOException {
    WalLeases leases = new WalLeases();
    ReplayedAlarms alarms = new ReplayedAlarms();
    ApplyRules rules = ApplyRules.of(survey.clusterVersion());
    AuthStore auth = AuthReplay.store(() -> rules);
    if (!survey.isEmpty()) {
      keys.load(database.rows());
      ItemReader<SideState> states = database.sideState();
      for (Optional<SideState> state = states.next(); state.isPresent(); state = states.next()) {
        auth.load(state.get());
        if (state.get() instanceof LeaseState lease) {
          leases.add(lease);
        } else if (state.get() instanceof AlarmState alarm) {
          alarms.raise(alarm.alarm());
        }
      }
    }
    auth.loaded();
    return new LogReplay(
        keys, leases, alarms, auth, rules, database.revision(), database.compaction());
  }

  /** Auth, users, roles, alarms and members as they are after the last entry. */
  public List<SideState> finalSideState() {
    return survey.finalSideState();
  }

  @Override
  public Optional<StreamItem> next() throws IOException {
    Optional<StreamItem> change = changes.next();
    while (change.isEmpty()) {
      Optional<Entry> entry = entries.next();
      if (entry.isEmpty()) {
        return Optional.empty();
      }
      EntryDispatcher.visit(entry.get(), new Applier());
      change = changes.next();
    }
    return change;
  }

  @Override
  public void close() throws IOException {
    try {
      entries.close();
    } finally {
      keys.close();
    }
  }

  /**
   * Passes requests to the replay. Ignores changes of members, which {@link LogScan} has read
   * already.
   */
  private final class Applier implements EntryDispatcher.Visitor {
    @Override
    public void request(InternalRaftRequest request) throws IOException {
      changes = replay.apply(request, entries.fileTime());
    }

    @Override
    public void v2Request(Request request) {}

    @Override
    public void confChange(ConfChange change) {}
  }

  /** The cluster's version after the last entry. */
  public String clusterVersion() {
    return survey.clusterVersion();
  }
}
