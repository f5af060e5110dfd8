package io.lodestone.migrate.cold;

import io.lodestone.api.ClusterId;
import io.lodestone.api.Consent;
import io.lodestone.api.FailureText;
import io.lodestone.api.Harm;
import io.lodestone.api.HarmNotAcceptedException;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterGuard;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.Interrupts;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.db.ItemReader;
import io.lodestone.etcdfile.db.SnapshotFileSink;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.cluster.Strangers;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationDirectory.Lock;
import io.lodestone.migrate.follow.HistorySynthesisProgress;
import io.lodestone.migrate.follow.RaftIndexes;
import io.lodestone.migrate.follow.SnapshotFileBuffer;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.lockstep.HistorySynthesisCheck;
import io.lodestone.migrate.lockstep.HistorySynthesisOptions;
import io.lodestone.migrate.lockstep.RevisionReplaySink;
import io.lodestone.migrate.plan.RunningDestinationCheck;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.migrate.run.WaitNotice;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamItem.SideState;
import io.lodestone.revisions.digest.HashKv;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Moves the data of a stopped cluster into an empty running one through its API, and keeps every
 * revision. The data are first copied to a file, so that a killed run can continue. At the end, the
 * HashKV of every member of the running cluster must be the one that is computed from this file.
 */
public final class ColdMigration {
  private final ClientOptions options;
  private final MigrationDirectory directory;
  private final Duration timeout;
  private final MigrationListener listener;

  /** A stream from a base to an end. */
  @FunctionalInterface
  public interface Source {
    RevisionStream open() throws IOException, InterruptedException;

    /** The stopped cluster's Raft index, if known. Asked only if it had authentication on. */
    default OptionalLong lastRaftIndex() throws IOException {
      return OptionalLong.empty();
    }

    /**
     * Whether the stopped cluster is known to have had authentication on. Changes nothing. A run
     * checks the data too, before it writes to the destination.
     */
    default boolean isKnownToDemandLogin() throws IOException, InterruptedException {
      return false;
    }

    /** Returns a source with these data that also knows its guard and its Raft index. */
    static Source of(Source data, GuardReader guard, RaftIndexReader index) {
      return new Source() {
        @Override
        public RevisionStream open() throws IOException, InterruptedException {
          return data.open();
        }

        @Override
        public boolean isKnownToDemandLogin() throws IOException, InterruptedException {
          return guard.read();
        }

        @Override
        public OptionalLong lastRaftIndex() throws IOException {
          return index.read();
        }
      };
    }
  }

  /** Supplies {@link Source#lastRaftIndex}. */
  @FunctionalInterface
  public interface RaftIndexReader {
    OptionalLong read() throws IOException;
  }

  /** Supplies {@link Source#isKnownToDemandLogin}. */
  @FunctionalInterface
  public interface GuardReader {
    boolean read() throws IOException, InterruptedException;
  }

  /** Result of a migration. */
  public record Moved(long revision, long compactRevision, int leases, int members) {}

  /**
   * @param directory where the journal and the source's data are kept
   * @param timeout how long the destination may be unreachable
   */
  public ColdMigration(
      ClientOptions destination, Path directory, Duration timeout, MigrationListener listener) {
    this.options = destination;
    this.directory = new MigrationDirectory(directory);
    this.timeout = timeout;
    this.listener = listener;
  }

  /**
   * Begins, or continues where the last run ended. When this returns, every member of the
   * destination has the hash of the source's rows.
   *
   * @param name of the source, by which a later run recognizes it
   * @throws HarmNotAcceptedException if the destination would serve strangers, unlike the source
   */
  public Moved run(String name, Source source) throws IOException, InterruptedException {
    return operation(name, source).run(Consent.NONE).result();
  }

  /** Returns {@link #run} as an operation, to which a consent can be given. */
  public Operation<Plan, Moved> operation(String name, Source source) {
    return new Operation<>() {
      @Override
      public Plan plan() throws IOException, InterruptedException {
        return inspect(source);
      }

      @Override
      public Moved act(Plan plan, Consent consent) throws IOException, InterruptedException {
        return load(name, source, plan, consent);
      }

      // Has nothing to add, since the load fails unless every member has the source's hash.
      @Override
      public List<Shortfall> prove(Plan plan, Moved result) {
        return List.of();
      }
    };
  }

  private Plan inspect(Source source) throws IOException, InterruptedException {
    MigrationState state = MigrationState.of(directory.entriesIfBegun());
    requireNotOver(state);
    Target.Cluster target;
    try (EtcdConnection destination = EtcdConnection.open(options)) {
      WaitNotice notice =
          WaitNotice.start(
              () -> Optional.of("the checks of the destination at " + options.endpoints()),
              destination);
      try (notice) {
        PreflightCheck.requireNoProblem(
            new RunningDestinationCheck(Optional.empty(), destination, state.synthesizing())
                .checks());
        target = destination.target();
      }
    }
    boolean exposes = Strangers.areServedBy(options) && hasAuthentication(source);
    return new Plan.Simple(List.of(target), exposes ? List.of(Strangers.harm()) : List.of());
  }

  private boolean hasAuthentication(Source source) throws IOException, InterruptedException {
    return Files.exists(directory.coldSource())
        ? hasAuthentication()
        : source.isKnownToDemandLogin();
  }

  private Moved load(String name, Source source, Plan plan, Consent consent)
      throws IOException, InterruptedException {
    try (Lock lock = directory.lock();
        Journal journal = lock.journal();
        EtcdConnection destination =
            EtcdConnection.openTo((Target.Cluster) plan.targets().get(0), options)) {
      begin(journal, name);
      MigrationStateTracker tracker = new MigrationStateTracker(journal, directory, listener);
      WaitNotice notice = WaitNotice.start(tracker::takeNotice, destination);
      try (notice) {
        tracker.enter(Phase.PREFLIGHT);
        tracker.waitFor("the checks of the destination at " + options.endpoints());
        PreflightCheck.requireNoProblem(
            new RunningDestinationCheck(
                    Optional.empty(), destination, journal.state().synthesizing())
                .checks());
        tracker.enter(Phase.SEED);
        if (!Files.exists(directory.coldSource())) {
          write(source);
        }
        if (journal.state().synthesizing().isEmpty()) {
          try (RevisionStream base = openCopy()) {
            HistorySynthesisCheck.require(base, destination, timeout);
          }
        }
        if (Strangers.areServedBy(options)) {
          consent.require(harmsOfOpenDestination());
        }
        if (hasAuthentication()) {
          listener.usersLeftBehind();
          raiseRaftIndex(destination, source, tracker);
        }
        Moved moved = move(destination, tracker);
        tracker.enter(Phase.DONE);
        journal.record(Event.ENDED, Map.of("outcome", MigrationOutcome.DONE.name()));
        return moved;
      }
    }
  }

  /**
   * Lets the next {@link #run} continue the work of a run whose directory is lost.
   *
   * @param destinationId the cluster that the earlier run found empty, and may have written to
   */
  public void adopt(String name, ClusterId destinationId) throws IOException {
    try (Lock lock = directory.lock();
        Journal journal = lock.journal()) {
      begin(journal, name);
      journal.record(Event.FORGING, Map.of("destination", destinationId.toString()));
    }
  }

  private void requireNotOver(MigrationState state) {
    if (state.outcome().isPresent()) {
      throw new LodestoneException(
              "the migration in " + directory + " is over", "start a new one in another directory")
          .remediedBy(MigrationRemedy.DIRECTORY);
    }
  }

  private void begin(Journal journal, String name) throws IOException {
    requireNotOver(journal.state());
    if (journal.state().source().isEmpty()) {
      journal.begin(name);
    } else if (!journal.state().source().get().equals(name)) {
      throw new LodestoneException(
              "the migration in "
                  + directory
                  + " moves "
                  + journal.state().source().get()
                  + ", not "
                  + name,
              "to move another source, use another directory")
          .remediedBy(MigrationRemedy.DIRECTORY);
    }
  }

  private void write(Source source) throws IOException, InterruptedException {
    try (RevisionStream stream = source.open();
        SnapshotFileSink file =
            new SnapshotFileSink(directory.coldSource(), StoreImportOptions.EXACT)) {
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        file.accept(item);
      }
      long unused = file.commit();
    }
  }

  private RevisionStream openCopy() throws IOException {
    return new SnapshotFileSource(directory.coldSource()).openAtBase(Reason.INITIAL);
  }

  /** Runs before the data are loaded, so that their leases do not run out meanwhile. */
  private void raiseRaftIndex(
      EtcdConnection destination, Source source, MigrationStateTracker tracker)
      throws IOException, InterruptedException {
    long revision;
    try (EtcdDatabase database = EtcdDatabase.open(directory.coldSource())) {
      revision = database.revision();
    }
    tracker.waitFor("the destination's Raft index to pass the source's");
    try {
      OptionalLong recorded = source.lastRaftIndex();
      long index = recorded.orElse(RaftIndexEstimate.atRevision(revision));
      if (recorded.isEmpty()) {
        RaftIndexes.warnOfEstimate(index);
      }
      // Each revision that is still to be loaded adds an entry.
      RaftIndexes.raiseAbove(destination, index - (revision - destination.revision()), timeout);
    } catch (IOException | LodestoneException e) {
      // A resumed run has a copy of the data, and must not need the source.
      Interrupts.throwIfInterrupted(e);
      RaftIndexes.warnOfFailure(FailureText.reason(e));
    }
  }

  private List<Harm> harmsOfOpenDestination() throws IOException {
    if (hasAuthentication()) {
      return List.of(Strangers.harm());
    }
    List<Member> members = new ArrayList<>();
    try (EtcdDatabase database = EtcdDatabase.open(directory.coldSource())) {
      ItemReader<SideState> states = database.nonKeyStateExceptLeases();
      for (Optional<SideState> state = states.next(); state.isPresent(); state = states.next()) {
        if (state.get() instanceof StreamItem.MemberState row) {
          members.add(row.member());
        }
      }
    }
    return ClusterGuard.mayHaveDemandedCertificates(members)
        ? List.of(
            new Harm(
                Harm.Kind.LOST_AUTHENTICATION,
                "the source served only TLS, and may have demanded client certificates, but the destination serves anybody",
                Strangers.harm().alternative()))
        : List.of();
  }

  private boolean hasAuthentication() throws IOException {
    try (EtcdDatabase database = EtcdDatabase.open(directory.coldSource())) {
      ItemReader<SideState> states = database.nonKeyStateExceptLeases();
      for (Optional<SideState> state = states.next(); state.isPresent(); state = states.next()) {
        if (state.get() instanceof AuthState auth) {
          return auth.enabled();
        }
      }
    }
    return false;
  }

  private Moved move(EtcdConnection destination, MigrationStateTracker tracker)
      throws IOException, InterruptedException {
    HistorySynthesisOptions synthesis =
        new HistorySynthesisOptions(
            new SnapshotFileBuffer(directory.fresh("base")),
            EnumSet.allOf(Reason.class),
            new HistorySynthesisProgress(destination, true, tracker));
    Set<LeaseId> leases = new HashSet<>();
    try (RevisionReplaySink sink =
            RevisionReplaySink.synthesizing(
                destination, lease -> OptionalLong.empty(), timeout, synthesis);
        RevisionStream stream = openCopy()) {
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        sink.accept(item);
        if (item instanceof LeaseState lease) {
          leases.add(lease.id());
        } else if (item instanceof Complete) {
          long unused = sink.commit();
        }
      }
      long revision = sink.commit();
      tracker.journal().record(Event.SEEDED, Map.of("revision", Long.toString(revision)));
      sink.alignLeases(leases);
      tracker.enter(Phase.CONSISTENCY_CHECK);
      long compacted = prove(destination, revision);
      tracker.journal().note(Event.PROVED, Map.of("proof", "HASH_KV"));
      return new Moved(revision, compacted, leases.size(), destination.endpoints().size());
    }
  }

  private long prove(EtcdConnection destination, long revision) throws IOException {
    try (EtcdDatabase database = EtcdDatabase.open(directory.coldSource())) {
      long compacted = database.compaction().scheduled();
      int newer = HashKv.of(database.rows(), compacted, revision).hash();
      int older = HashKv.asBefore3516(database.rows(), compacted, revision).hash();
      for (Endpoint member : destination.endpoints()) {
        long unused = destination.revision(member); // returns once this member has caught up
        HashKVResponse found = destination.hashKv(member, compacted == revision ? 0 : revision);
        if (found.getHash() != newer && found.getHash() != older) {
          throw new LodestoneException(
                  "member "
                      + member
                      + " has the hash "
                      + Integer.toUnsignedLong(found.getHash())
                      + " at revision "
                      + revision
                      + ", but the source's data has "
                      + Integer.toUnsignedLong(newer),
                  "another client has written to the destination: discard it, and start over with"
                      + " a new one and another directory")
              .remediedBy(MigrationRemedy.DIRECTORY);
        }
      }
      return compacted;
    }
  }
}
