package io.lodestone.migrate.rollback;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.lodestone.api.FailureText;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.LeaseReader;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.migrate.HashTiming;
import io.lodestone.migrate.cluster.FencedLog;
import io.lodestone.migrate.cluster.PeerFiles;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.lockstep.DivergedException;
import io.lodestone.migrate.lockstep.FencedReplaySink;
import io.lodestone.migrate.lockstep.RevisionReplaySink;
import io.lodestone.migrate.lockstep.RollbackSink;
import io.lodestone.migrate.proof.ReplayProof;
import io.lodestone.migrate.proof.RunningProof;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Records the destination's changes on disk, and replays them on the source for an exact rollback.
 * Confined to one thread at a time.
 */
final class ReverseReplication implements Recording {
  private static final Duration WAIT = Duration.ofMillis(50);
  private static final int BATCH_ITEMS = 512;
  private static final long BATCH_BYTES = 1 << 20;
  private final MigrationContext migration;
  private final EtcdConnection source;
  private final EtcdConnection destination;
  private final RevisionStream stream;
  private final AtomicBoolean broken;
  private final Optional<AuthState> authState;
  private final ReplayTtls ttls;
  private Optional<RollbackSink> sink = Optional.empty();
  private Optional<ReplayProof> digests = Optional.empty();
  private long revision;
  private long compaction;

  /** The changes that were last given to the source. */
  private final List<RevisionRecord> batch = new ArrayList<>();

  private ReverseReplication(
      MigrationContext migration,
      RevisionStream stream,
      AtomicBoolean broken,
      Optional<AuthState> authState,
      long revision) {
    this.authState = authState;
    this.migration = migration;
    this.source = migration.source();
    this.destination = migration.destination();
    this.stream = stream;
    this.ttls = new ReplayTtls(destination);
    this.broken = broken;
    this.revision = revision;
  }

  /** Begins to record the changes after {@code common}. Does not need the source. */
  static ReverseReplication open(MigrationContext migration, long common)
      throws IOException, InterruptedException {
    Optional<AuthState> authState = migration.destination().authState();
    AtomicBoolean broken = new AtomicBoolean();
    // The stream downloads a snapshot exactly when it cannot go on with changes.
    FollowOptions follow =
        migration.following("spool-back").withProgress((received, remaining) -> broken.set(true));
    return new ReverseReplication(
        migration,
        MigrationContext.changesOf(migration.destination(), follow).openAfter(common),
        broken,
        authState,
        common);
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public long recordedRevision() {
    return Math.max(revision, stream.receivedRevision());
  }

  @Override
  public Optional<String> failure() {
    return stream.pendingFailure().map(FailureText::reason);
  }

  @Override
  public Optional<String> gap() {
    return broken.get() || !authState.equals(destination.authState())
        ? Optional.of(
            "the destination has changed its users, or compacted changes that were not recorded")
        : Optional.empty();
  }

  @Override
  public void prepare() throws IOException, InterruptedException {
    Optional<String> gap = gap();
    if (gap.isPresent()) {
      throw Rollback.needsMerge(gap.get());
    }
    if (sink.isPresent()) {
      sink.get().reloadLeases();
      revision = sink.get().revision();
    }
    if (source.revision() != revision) {
      throw diverged();
    }
    if (sink.isEmpty()) {
      sink = Optional.of(openSink());
      sink.get().reloadLeases();
    }
    if (digests.isEmpty()) {
      digests = Optional.of(ReplayProof.start(source, revision));
    }
    ttls.prefetch(Sets.difference(destination.leases(), source.leasesOfLastMember()));
  }

  private RollbackSink openSink() throws InterruptedException {
    Optional<FencedLog> log =
        migration.fence().stopsReplay()
            ? FencedLog.open(source, PeerFiles.ofSource(migration.options()))
            : Optional.empty();
    return log.isPresent()
        ? new FencedReplaySink(source, log.get(), ttls, Rollback.TIMEOUT, revision)
        : RevisionReplaySink.rollingBack(source, ttls, Rollback.TIMEOUT);
  }

  @Override
  public boolean passesAlarm() {
    return sink.orElseThrow() instanceof FencedReplaySink;
  }

  @Override
  public void revoke(Set<LeaseId> expired) throws InterruptedException {
    sink.orElseThrow().revokeLeases(expired);
  }

  @Override
  public Set<LeaseId> expiredLeases() throws InterruptedException {
    // An election at the destination may have revived them since.
    return Maps.filterValues(
            new LeaseReader(destination).read(ttls.expired()), lease -> lease.getTTL() < 0)
        .keySet();
  }

  @Override
  public void replay(long last, Set<LeaseId> live) throws IOException, InterruptedException {
    ReplayProof proof = digests.orElseThrow();
    ttls.limitTo(live);
    RollbackSink writer = sink.orElseThrow();
    Stopwatch stalled = Stopwatch.createStarted();
    try {
      while (writer.revision() < last) {
        migration
            .tracker()
            .waitFor("the source to replay " + Quantities.count(last - revision, "revision"));
        acceptBatch(writer, proof);
        if (writer.commit() > revision) {
          revision = writer.revision();
          stalled.reset().start();
        }
        if (stalled.elapsed().compareTo(Rollback.TIMEOUT) > 0) {
          throw new LodestoneException(
              "the destination's revision " + (revision + 1) + " did not arrive in time",
              "check its members, then roll back again");
        }
        if (revision < last && compaction < proof.reached()) {
          writer.compact(compaction); // A long backlog would fill the source's quota.
        }
      }
      writer.grantLeases(live);
    } catch (DivergedException e) {
      revision = writer.revision();
      LodestoneException failure = diverged();
      failure.addSuppressed(e);
      throw failure;
    } finally {
      revision = writer.revision();
    }
  }

  /** Leaves out the history of leases: the source needs only those with keys, and the live ones. */
  private void acceptBatch(RollbackSink writer, ReplayProof proof)
      throws IOException, InterruptedException {
    batch.removeIf(change -> change.main() <= revision);
    long bytes = 0;
    for (int items = 0; items < BATCH_ITEMS && bytes < BATCH_BYTES; items++) {
      Optional<StreamItem> next = stream.poll(items == 0 ? WAIT : Duration.ZERO);
      if (next.isEmpty()) {
        return;
      }
      StreamItem item = next.get();
      if (item instanceof RevisionRecord change) {
        proof.expect(change);
        batch.add(change);
        bytes += change.value().size();
      }
      if (item instanceof Compaction compacted) {
        compaction = compacted.scheduled();
      } else if (!(item instanceof LeaseState || item instanceof LeaseGone)) {
        writer.accept(item);
      }
    }
  }

  @Override
  public void revokeOtherLeases(Set<LeaseId> live) throws InterruptedException {
    sink.orElseThrow().revokeOtherLeases(live);
  }

  @Override
  public Optional<String> prove(long last) throws IOException, InterruptedException {
    try (ReplayProof running = digests.orElseThrow()) {
      digests = Optional.empty();
      if (migration.options().settings().hashTiming() != HashTiming.IN_FENCE
          && migration.journal().last(Event.DIFFERED).isEmpty()
          && running.finishAt(last)) {
        return Optional.of(RunningProof.NAME);
      }
    }
    ComparisonResult result = migration.comparison().keysAtRest(last);
    return result.equal() ? Optional.of(result.proof().name()) : Optional.empty();
  }

  /** Also stops the replay's renewals, which would be taken for a client's. */
  @Override
  public void endAttempt() {
    digests.ifPresent(ReplayProof::close);
    digests = Optional.empty();
    sink.ifPresent(RollbackSink::stopRenewingLeases);
  }

  private LodestoneException diverged() throws IOException, InterruptedException {
    long head = source.revision();
    if (head <= revision) {
      return Rollback.needsMerge(
          "the source has lost a lease or a revision that the destination's changes need");
    }
    RevisionSource history =
        MigrationContext.changesOf(
            source, migration.following("spool-source").withOwnAuthChanges(() -> true));
    AtomicBoolean hasPuts = new AtomicBoolean();
    String written =
        WritesAfterRevision.of(
            history,
            revision,
            head,
            row -> {
              boolean foreign = isForeign(row);
              if (foreign && !row.tombstone()) {
                hasPuts.set(true);
              }
              return foreign;
            });
    return Rollback.needsMerge(
        (hasPuts.get()
                ? "another client wrote to the source"
                : "keys expired or were deleted at the source")
            + ", so it cannot replay the destination's revisions: "
            + written);
  }

  /**
   * Whether somebody else has written {@code row}. The destination also has the writes that were
   * just being repeated.
   */
  private boolean isForeign(RevisionRecord row) {
    if (row.tombstone() && row.main() == revision + 1) {
      return batch.stream()
          .noneMatch(own -> own.main() == row.main() && own.key().equals(row.key()));
    }
    if (!row.tombstone()
        && batch.stream()
            .anyMatch(
                own ->
                    own.key().equals(row.key())
                        && !own.tombstone()
                        && own.keyValue().getValue().equals(row.keyValue().getValue()))) {
      return false; // The destination may have changed the key again since.
    }
    RangeRequest key = RangeRequest.newBuilder().setKey(row.key()).build();
    List<KeyValue> there = destination.read(KVGrpc.getRangeMethod(), key).getKvsList();
    return row.tombstone()
        ? !there.isEmpty()
        : there.stream().noneMatch(found -> found.getValue().equals(row.keyValue().getValue()));
  }

  @Override
  public void close() throws IOException {
    endAttempt();
    try (stream) {
      if (sink.isPresent()) {
        sink.get().close();
      }
    }
  }
}
