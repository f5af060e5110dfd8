package io.lodestone.migrate.copy;

import com.google.protobuf.ByteString;
import io.lodestone.api.ClusterId;
import io.lodestone.api.Consent;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.FailureText;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Quantities;
import io.lodestone.api.Shortfall;
import io.lodestone.api.StoreException;
import io.lodestone.api.Target;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.KeyspaceWatch;
import io.lodestone.client.RetryingCalls;
import io.lodestone.client.UnavailableException;
import io.lodestone.compare.KeyPages;
import io.lodestone.migrate.cluster.Strangers;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.WaitNotice;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies a range of keys into another cluster, and keeps the copy up to date until it is stopped.
 * The first run compares both clusters, key by key, and writes the differences. It refuses to
 * delete or overwrite keys unless {@link KeyCopyOptions#deleteExtra} allows that. A later run can
 * continue from the checkpoint that the destination stores. It compares the clusters again only if
 * necessary, for example if the source has compacted changes after the checkpoint. Used once;
 * {@link #stop} may be called from any thread.
 */
public final class KeyCopy implements Operation<Plan, KeyCopyReport> {
  private static final Logger log = LoggerFactory.getLogger(KeyCopy.class);
  private static final Duration BEGIN_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration WAIT = Duration.ofMillis(250);
  private static final long PAUSE_MILLIS = 500;
  private static final int SMALLEST_TXN = 2;

  private final KeyCopyOptions options;
  private final Consumer<KeyCopyReport> progress;
  private final RetryingCalls calls;
  private EtcdConnection source;
  private EtcdConnection destination;
  private CopiedLeases leases;
  private CheckpointedWrites writes;
  private TxnBatcher batcher;
  private ByteString checkpointKey;
  private long sourceRevision;
  private int bases;
  private int member;
  private volatile boolean stopped;
  private volatile Optional<String> awaited = Optional.empty();

  /**
   * @param progress is called regularly, on the thread that runs the copy
   */
  public KeyCopy(KeyCopyOptions options, Consumer<KeyCopyReport> progress) {
    if (options.maxTxnOps() < SMALLEST_TXN) {
      throw new LodestoneException(
              "a limit of "
                  + Quantities.count(options.maxTxnOps(), "operation")
                  + " per transaction is too low to copy anything",
              "use the destination's limit on operations per transaction, which is 128 by default")
          .remediedBy(MigrationRemedy.MAX_TXN_OPS);
    }
    this.options = options;
    this.progress = progress;
    this.calls = new RetryingCalls(options.timeout());
  }

  @Override
  public Plan plan() {
    try (EtcdConnection from = EtcdConnection.open(options.source());
        EtcdConnection to = EtcdConnection.open(options.destination())) {
      WaitNotice notice =
          WaitNotice.start(
              () -> Optional.of("answers from " + from.endpoints() + " and " + to.endpoints()),
              from,
              to);
      try (notice) {
        ClusterId unused = from.clusterId(); // An outage must not look like a guard.
        return new Plan.Simple(
            List.of(to.target()),
            Strangers.gainAccess(options.source(), options.destination())
                ? List.of(Strangers.harm())
                : List.of());
      }
    }
  }

  @Override
  public List<Shortfall> prove(Plan plan, KeyCopyReport result) {
    return options.once() && (bases == 0 || !writes.checkpoint().complete())
        ? List.of(new Shortfall("the copy was stopped before it had all keys", "run it again"))
        : List.of();
  }

  /** Copies until it is stopped or, if only one pass was requested, until both sides are equal. */
  @Override
  public KeyCopyReport act(Plan plan, Consent consent) throws InterruptedException {
    try (EtcdConnection from = EtcdConnection.open(options.source());
        EtcdConnection to =
            EtcdConnection.openTo((Target.Cluster) plan.targets().get(0), options.destination());
        CopiedLeases copied = new CopiedLeases(from, to, calls)) {
      source = from;
      destination = to;
      leases = copied;
      awaited = Optional.of("answers from " + from.endpoints() + " and " + to.endpoints());
      WaitNotice notice = WaitNotice.start(() -> awaited, from, to);
      try (notice) {
        begin();
        boolean compare = options.once() || mustCompare();
        while (!stopped) {
          if (compare) {
            compare();
          }
          if (!options.once()) {
            compare = !stopped && follow();
          } else if (stopped || leases.awaitRenewals()) {
            break;
          }
        }
        return report();
      }
    } catch (StoreException e) {
      throw e.code() == ErrorCode.NO_SPACE ? full(e) : e;
    }
  }

  private static LodestoneException full(StoreException refused) {
    return new LodestoneException(
        "the destination has reached its quota, and refuses writes",
        "restart its members with a larger --quota-backend-bytes, or compact and"
            + " defragment them; disarm the NOSPACE alarm (etcdctl alarm disarm), then run the"
            + " copy again to resume",
        refused);
  }

  /** Ends {@link #run} after the transaction in progress. */
  public void stop() {
    stopped = true;
  }

  private void begin() throws InterruptedException {
    String id = String.format(Locale.ROOT, "%016x", source.clusterId().value());
    ByteString from = options.mapping().from();
    String prefix = from.isValidUtf8() ? from.toStringUtf8() : KeyText.of(from);
    CopyCheckpoint fresh = CopyCheckpoint.none(id, prefix, KeyText.of(options.mapping().to()));
    checkpointKey =
        options
            .checkpointKey()
            .orElse(ByteString.copyFromUtf8("lodestone/copy/" + id + "/").concat(from));
    if (source.clusterId().equals(destination.clusterId())
        && options.mapping().from().equals(options.mapping().to())) {
      throw new LodestoneException(
              "source and destination are the same keys in the same cluster",
              "use the endpoints of another cluster, or another prefix at the destination")
          .remediedBy(MigrationRemedy.DESTINATION_PREFIX);
    }
    requireApart();
    writes =
        CheckpointedWrites.claim(destination, calls, checkpointKey, fresh, this::requireNoLoss);
    batcher = new TxnBatcher(writes, leases, options.maxTxnOps());
  }

  /** Fails if a first run would destroy keys of the destination, and that is not allowed. */
  private void requireNoLoss() throws InterruptedException {
    if (options.deleteExtra()) {
      return;
    }
    awaited = Optional.of("the destination's keys to be checked");
    new ExistingKeys(options, checkpointKey)
        .requireUnharmed(
            KeyPages.moving(source, calls, options.mapping().here()),
            KeyPages.moving(destination, calls, options.mapping().there()),
            () -> stopped);
  }

  /** Fails if the copy would write into the keys that it copies, since it would never end. */
  private void requireApart() {
    KeyMapping mapping = options.mapping();
    boolean nested =
        mapping.to().startsWith(mapping.from()) || mapping.from().startsWith(mapping.to());
    if (source.clusterId().equals(destination.clusterId()) && nested) {
      throw new LodestoneException(
              "within one cluster, a prefix cannot be copied into itself",
              "choose two prefixes that do not overlap")
          .remediedBy(MigrationRemedy.DESTINATION_PREFIX);
    }
  }

  /**
   * Whether both sides must be compared first, for example because leases may have expired while no
   * copy kept them alive.
   */
  private boolean mustCompare() {
    return !writes.checkpoint().complete() || writes.checkpoint().leases();
  }

  private void compare() throws InterruptedException {
    awaited = Optional.of("the keys to be compared and copied");
    while (!stopped) {
      try {
        batcher.discard();
        KeyPages here = KeyPages.atFirstRevision(source, calls, options.mapping().here());
        sourceRevision = here.revision();
        writes.apply(List.of(), writes.checkpoint().at(here.revision(), false, true));
        KeyPages there = KeyPages.moving(destination, calls, options.mapping().there());
        Reconciliation reconciliation = new Reconciliation(options, checkpointKey, leases, batcher);
        bases++;
        if (reconciliation.run(here, there, this::tellAndHeed)) {
          batcher.flush(writes.checkpoint().at(here.revision(), true, leases.inUse()));
          progress.accept(report());
        }
        return;
      } catch (StoreException e) {
        if (e.code() != ErrorCode.COMPACTED) {
          throw e;
        }
        log.atWarn()
            .log("the source was compacted while both sides were compared; comparing again");
      }
    }
  }

  private boolean tellAndHeed() {
    progress.accept(report());
    return stopped;
  }

  /** Replicates the source's changes. True if both sides have to be compared again. */
  private boolean follow() throws InterruptedException {
    batcher.discard();
    CopyCheckpoint reached = writes.checkpoint();
    WatchReplication replication = new WatchReplication(options, checkpointKey, batcher, reached);
    Endpoint endpoint = source.endpoints().get(member % source.endpoints().size());
    awaited = Optional.of("a watch at " + endpoint);
    try (KeyspaceWatch watch =
        KeyspaceWatch.open(
            source, endpoint, options.mapping().here(), reached.revision() + 1, BEGIN_TIMEOUT)) {
      while (!stopped) {
        awaited = Optional.empty();
        Optional<WatchResponse> told = watch.poll(WAIT);
        if (told.isPresent() && told.get().getCanceled()) {
          log.atWarn()
              .addKeyValue("revision", writes.checkpoint().revision())
              .addKeyValue("compactRevision", told.get().getCompactRevision())
              .log("the source compacted revisions before they were copied; comparing both sides");
          return true;
        }
        if (told.isPresent()) {
          sourceRevision = Math.max(sourceRevision, told.get().getHeader().getRevision());
          replication.take(told.get(), leases.inUse());
        }
        progress.accept(report());
        if (leases.haveLapsed()) {
          log.atWarn().log("leases expired at the destination; comparing both sides");
          return true;
        }
      }
    } catch (UnavailableException e) {
      member++;
      log.atWarn()
          .addKeyValue("reason", FailureText.reason(e))
          .log("the watch on the source failed; trying another member");
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    return false;
  }

  private KeyCopyReport report() {
    return new KeyCopyReport(
        writes.checkpoint().revision(),
        sourceRevision,
        batcher.puts(),
        batcher.deletes(),
        writes.transactions(),
        bases);
  }
}
