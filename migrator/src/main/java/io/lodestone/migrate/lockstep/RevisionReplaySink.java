package io.lodestone.migrate.lockstep;

import com.google.common.collect.Iterables;
import com.google.common.collect.ObjectArrays;
import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.CompactionRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import io.lodestone.migrate.cluster.LeaseBatch;
import io.lodestone.migrate.cluster.LeaseCalls;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamOrder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Replays the changes of a source cluster on another running cluster, the destination. Each
 * revision becomes one transaction. So every key has the same main and sub revision, version,
 * create revision and lease as at the source. The destination must already have everything before
 * these changes. Small revisions that wait are sent together ({@link RevisionBatch}). Leases and
 * compactions are replayed too.
 *
 * <p>Accepted items wait in memory until {@link #commit} replays them. A snapshot cannot be
 * replayed. It is refused, or replaced by a history with the same result ({@link
 * HistorySynthesisPlan}) if {@link HistorySynthesisOptions} allow that. If the destination has
 * another history than the source, a {@link DivergedException} stops the replay. If the destination
 * refuses a revision (because of its quota or its size limits), the replay stops before that
 * revision, and can continue once the cause is corrected. Confined to one thread; another one keeps
 * leases alive.
 */
public final class RevisionReplaySink implements RollbackSink {
  private final EtcdConnection destination;
  private final RetryingCalls calls;
  private final ReplayDirection direction;
  private final OrderedTxnWriter writes;
  private final PipelinedTxnWriter pipeline;
  private final ReplayedLeases leases;
  private final RangeDeleteMerger deleteRuns = new RangeDeleteMerger(this::countLive);
  private final StreamOrder order;
  private final Optional<HistorySynthesisOptions> synthesis;
  private final Deque<Step> steps = new ArrayDeque<>();

  // Leases change no revision. They are granted before the steps and ended after them, so that they
  // split no batch.
  private final Set<LeaseId> neededLeases = new HashSet<>();
  private final Map<LeaseId, Long> grantedTtls = new HashMap<>();
  private final Set<LeaseId> endedLeases = new HashSet<>();

  private Optional<RevisionSink> base = Optional.empty();
  private RevisionChanges open = new RevisionChanges();
  private long revision;
  private long compacted = -1;

  /** A change to be repeated on the destination. */
  private interface Step {
    void replay() throws IOException, InterruptedException;
  }

  /** A complete revision. */
  private final class RevisionStep implements Step {
    private final long next;
    private final RevisionChanges changes;

    RevisionStep(long next, RevisionChanges changes) {
      this.next = next;
      this.changes = changes;
    }

    @Override
    public void replay() throws InterruptedException {
      RevisionReplaySink.this.replay(next, changes.records());
    }

    /** Adds this revision to others that are sent together; false if it must be sent alone. */
    boolean addTo(RevisionBatch run) {
      return changes.isComplete() && run.add(next, changes.records());
    }
  }

  private RevisionReplaySink(
      EtcdConnection destination,
      RetryingCalls calls,
      ReplayedLeases leases,
      long revision,
      Optional<HistorySynthesisOptions> synthesis,
      ReplayDirection direction) {
    this.direction = direction;
    this.destination = destination;
    this.synthesis = synthesis;
    this.calls = calls;
    this.leases = leases;
    this.writes = new OrderedTxnWriter(destination, calls, direction);
    this.pipeline = new PipelinedTxnWriter(destination, calls, writes);
    this.order = StreamOrder.after(revision);
    this.revision = revision;
  }

  /**
   * Continues after the destination's revision.
   *
   * @param destination closed by the caller; nobody else may write to it
   * @param source returns the TTLs of leases that the stream did not contain
   * @param timeout how long the destination may be unreachable before a commit fails
   */
  public static RevisionReplaySink open(
      EtcdConnection destination, GrantedTtls source, Duration timeout)
      throws InterruptedException {
    return open(destination, source, timeout, Optional.empty(), ReplayDirection.FORWARD);
  }

  /** The same for a rollback, which replays a destination's revisions on {@code source}. */
  public static RevisionReplaySink rollingBack(
      EtcdConnection source, GrantedTtls destination, Duration timeout)
      throws InterruptedException {
    return open(source, destination, timeout, Optional.empty(), ReplayDirection.ROLLBACK);
  }

  /** The same for a destination on which the history of bases is synthesized. */
  public static RevisionReplaySink synthesizing(
      EtcdConnection destination,
      GrantedTtls source,
      Duration timeout,
      HistorySynthesisOptions synthesis)
      throws InterruptedException {
    return open(destination, source, timeout, Optional.of(synthesis), ReplayDirection.FORWARD);
  }

  private static RevisionReplaySink open(
      EtcdConnection destination,
      GrantedTtls source,
      Duration timeout,
      Optional<HistorySynthesisOptions> synthesis,
      ReplayDirection direction)
      throws InterruptedException {
    RetryingCalls calls = new RetryingCalls(timeout);
    ReplayedLeases leases = new ReplayedLeases(destination, source, calls, direction);
    long revision = calls.insist(destination::revision);
    if (direction == ReplayDirection.ROLLBACK) {
      leases.loadIds();
    } else {
      try {
        leases.load();
      } catch (InterruptedException | RuntimeException e) {
        leases.close();
        throw e;
      }
    }
    return new RevisionReplaySink(destination, calls, leases, revision, synthesis, direction);
  }

  /** The revision that the destination has. */
  @Override
  public long revision() {
    return revision;
  }

  /** The revision at which this sink has compacted the destination; -1 if it has not. */
  public long compactRevision() {
    return compacted;
  }

  /** How many leases the destination has. */
  public int leases() {
    return leases.count();
  }

  @Override
  public void accept(StreamItem item) throws IOException, InterruptedException {
    if (item instanceof BaseStart start) {
      begin(start);
    }
    order.advance(item);
    if (base.isPresent()) {
      buffer(item, base.get());
      return;
    }
    if (item instanceof RevisionRecord record) {
      open.add(record);
      neededLeases.add(new LeaseId(record.lease()));
    } else if (item instanceof Complete mark && !open.isEmpty()) {
      steps.add(new RevisionStep(mark.revision(), open));
      open = new RevisionChanges();
    } else if (item instanceof LeaseState lease) {
      neededLeases.add(lease.id());
      grantedTtls.put(lease.id(), lease.grantedTtlSeconds());
      endedLeases.remove(lease.id());
    } else if (item instanceof LeaseGone gone) {
      endedLeases.add(gone.id());
    } else if (item instanceof Compaction compaction) {
      steps.add(() -> compact(compaction.scheduled()));
    }
  }

  private void begin(BaseStart start) throws IOException {
    HistorySynthesisOptions options =
        synthesis
            .filter(allowed -> allowed.bases().contains(start.reason()))
            .orElseThrow(
                () ->
                    new LodestoneException(
                            direction.origin()
                                + " can no longer be followed after revision "
                                + order.completeRevision()
                                + " ("
                                + start.reason()
                                + "): a new base is needed",
                            "if "
                                + direction.origin()
                                + " deleted a very large number of keys at once, run it again with a larger heap;"
                                + " otherwise "
                                + direction.lastResort())
                        .remediedBy(
                            ObjectArrays.concat(
                                MigrationRemedy.LARGER_HEAP, direction.lastResortRemedies())));
    closeBase();
    open = new RevisionChanges();
    forgetLeaseChanges();
    base = Optional.of(options.snapshotBuffer().put());
  }

  private void forgetLeaseChanges() {
    neededLeases.clear();
    grantedTtls.clear();
    endedLeases.clear();
  }

  private void buffer(StreamItem item, RevisionSink buffer)
      throws IOException, InterruptedException {
    buffer.accept(item);
    if (item instanceof Complete) {
      long unused = buffer.commit();
      closeBase();
      steps.add(() -> synthesis(synthesis.orElseThrow()));
    }
  }

  private void closeBase() throws IOException {
    if (base.isPresent()) {
      base.get().close();
      base = Optional.empty();
    }
  }

  /**
   * Brings the destination to the state of the buffered base. The compacted part gets another
   * history with the same result; later revisions are replayed as they were.
   */
  private void synthesis(HistorySynthesisOptions options) throws IOException, InterruptedException {
    revision = calls.insist(destination::revision);
    HistorySynthesisPlan plan;
    try (RevisionStream stream = options.snapshotBuffer().take()) {
      plan =
          HistorySynthesisPlan.of(
              stream, revision, new ClusterKeyReader(destination, calls).at(revision));
    }
    options.listener().begins(plan.cost());
    leases.become(plan.leases());
    try (RevisionStream stream = options.snapshotBuffer().take()) {
      PaddingWriter padding = new PaddingWriter(destination, calls, writes, plan.pads());
      SynthesisSink synthesis = new SynthesisSink(options.listener(), plan.target());
      StreamItem item =
          new HistorySynthesizer(plan, revision, writes, padding, synthesis).run(stream);
      compact(plan.compacted());
      replay(item, stream, synthesis);
      item = stream.next();
      while (!(item instanceof End)) {
        if (item instanceof Compaction compaction) {
          compact(compaction.scheduled());
        }
        item = stream.next();
      }
    }
  }

  /**
   * Replays the rows after the compact revision, beginning with {@code first}, each revision as it
   * was.
   */
  private void replay(StreamItem first, RevisionStream rest, SynthesisSink synthesis)
      throws IOException, InterruptedException {
    RevisionChanges changes = new RevisionChanges();
    long main = first instanceof RevisionRecord row ? row.main() : 0;
    StreamItem item = first;
    while (item instanceof RevisionRecord row) {
      if (row.main() != main) {
        replay(main, changes.records());
        synthesis.reached(revision);
        changes = new RevisionChanges();
        main = row.main();
      }
      changes.add(row);
      item = rest.next();
    }
    if (!changes.isEmpty()) {
      replay(main, changes.records());
      synthesis.reached(revision);
    }
  }

  /** The part of this sink that the synthesis uses. */
  private final class SynthesisSink implements HistorySynthesizer.Sink {
    private final HistorySynthesisListener listener;
    private final long target;

    SynthesisSink(HistorySynthesisListener listener, long target) {
      this.listener = listener;
      this.target = target;
    }

    @Override
    public void requireLease(LeaseId lease) throws InterruptedException {
      leases.require(lease);
    }

    @Override
    public List<TxnOperation> operations(List<RevisionRecord> records) throws InterruptedException {
      return deleteRuns.operations(records);
    }

    @Override
    public void reached(long next) throws IOException {
      revision = next;
      listener.at(next, target);
    }

    @Override
    public void compact(long at) throws InterruptedException {
      RevisionReplaySink.this.compact(at);
    }
  }

  /**
   * Replays the accepted changes. If this fails, replayed revisions remain, and the next commit
   * continues after them.
   */
  @Override
  public long commit() throws IOException, InterruptedException {
    leases.requireAll(neededLeases, grantedTtls);

    while (!steps.isEmpty()) {
      RevisionBatch run = run();
      if (run.size() > 1) {
        replay(run);
      } else {
        steps.peekFirst().replay();
        steps.removeFirst();
      }
    }
    // A base among the steps has ended the leases that it lacks, also those granted after it.
    leases.requireAll(neededLeases, grantedTtls);
    endedLeases.forEach(leases::removed);
    forgetLeaseChanges();
    leases.settleIfDue();
    return revision;
  }

  /** The next revisions that can be sent together, as many as possible. */
  private RevisionBatch run() {
    RevisionBatch run = new RevisionBatch();
    for (Step step : steps) {
      if (!(step instanceof RevisionStep revised && revised.addTo(run))) {
        break;
      }
    }
    return run;
  }

  private void replay(RevisionBatch run) throws InterruptedException {
    for (Step step : Iterables.limit(steps, run.size())) {
      requireLeases(((RevisionStep) step).changes.records());
    }
    pipeline.apply(
        run,
        made -> {
          revision = made;
          steps.removeFirst();
        });
  }

  private static LeaseId leaseOf(RevisionRecord record) {
    return new LeaseId(record.tombstone() ? 0 : record.keyValue().getLease());
  }

  private void requireLeases(List<RevisionRecord> records) throws InterruptedException {
    for (RevisionRecord record : records) {
      leases.require(leaseOf(record));
    }
  }

  private void replay(long next, List<RevisionRecord> records) throws InterruptedException {
    requireLeases(records);
    writes.apply(next, RevisionTxn.of(next, records, deleteRuns.operations(records)));
    revision = next;
  }

  private long countLive(ByteString from, ByteString to) throws InterruptedException {
    RangeRequest count =
        RangeRequest.newBuilder().setKey(from).setRangeEnd(to).setCountOnly(true).build();
    return calls.insist(() -> destination.read(KVGrpc.getRangeMethod(), count)).getCount();
  }

  /** Compacts the destination at {@code target}, if it is not compacted that far yet. */
  @Override
  public void compact(long target) throws InterruptedException {
    if (target <= Math.max(0, compacted)) {
      return;
    }
    CompactionRequest request = CompactionRequest.newBuilder().setRevision(target).build();
    calls.insist(ErrorCode.COMPACTED, () -> destination.write(KVGrpc.getCompactMethod(), request));
    compacted = target;
  }

  /** From now on the destination may be unreachable for {@code timeout} at most. */
  public void limitTimeout(Duration timeout) {
    calls.limitTimeout(timeout);
  }

  /**
   * Makes the destination's leases equal to {@code live}, after everything else was replayed. Fails
   * if a surplus lease has keys.
   */
  public void alignLeases(Set<LeaseId> live) throws InterruptedException {
    leases.align(live);
  }

  /** Warns if a client's renewal would not give a lease from the snapshot its granted TTL. */
  public void warnUnlessLeasesAreReleasable() throws InterruptedException {
    leases.warnUnlessReleasable();
  }

  /** Grants those of {@code live} that the destination lacks. */
  @Override
  public void grantLeases(Set<LeaseId> live) throws InterruptedException {
    leases.requireAll(live, Map.of());
  }

  /**
   * Revokes the leases without keys that are not among {@code live}. Leaves those that other
   * clients have granted.
   */
  @Override
  public void revokeOtherLeases(Set<LeaseId> live) throws InterruptedException {
    leases.revokeOthers(live);
  }

  @Override
  public void revokeLeases(Set<LeaseId> expired) throws InterruptedException {
    LeaseCalls requests = new LeaseCalls(destination);
    LeaseBatch.forEach(expired, lease -> requests.revoke(lease, calls));
    reloadLeases();
  }

  /** Reads again which leases the destination has. The caller keeps those alive. */
  @Override
  public void reloadLeases() throws InterruptedException {
    leases.reloadIds();
  }

  /** Leaves the leases that were granted so far to the caller. */
  @Override
  public void stopRenewingLeases() {
    leases.stopRenewing();
  }

  /** Closes the sink. Changes that were accepted but not committed are not replayed. */
  @Override
  public void close() throws IOException {
    try {
      closeBase();
    } finally {
      leases.close();
    }
  }
}
