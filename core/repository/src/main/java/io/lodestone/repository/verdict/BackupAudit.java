package io.lodestone.repository.verdict;

import com.google.common.collect.Lists;
import io.lodestone.api.BuildInfo;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.lineage.RestoredLosses;
import io.lodestone.repository.notes.AgentBuilds;
import io.lodestone.repository.notes.BucketRecord;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.notes.CheckResults.Audit;
import io.lodestone.repository.notes.LateRevisions;
import io.lodestone.repository.objects.ReadCachingStore;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.PresenceCheck.Budget;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Looks whether the objects of one lineage still exist, with a bounded number of requests, and
 * returns its {@link BackupVerdict}. An agent keeps one audit and repeats it; each round builds on
 * what the earlier ones have read. Confined to one thread.
 */
public final class BackupAudit {

  private static final Budget FIRST_ROUND = new Budget(32, Long.MAX_VALUE);
  private static final Budget LATER_ROUND = new Budget(200, Long.MAX_VALUE);

  /** A backup from cron must not download the log since the base each time. */
  private static final Budget ONLY_ROUND =
      new Budget(FIRST_ROUND.entries() + LATER_ROUND.entries(), 4 << 20);

  /** Every so many rounds also check the ranges before the newest, and the other lineages. */
  private static final int ROUNDS_PER_HISTORY = 30;

  private static final int RANGES_AT_A_TIME = 8;

  private final EntryLog opened;
  private final Lineage lineage;
  private final LineageResolver resolver;
  private final Clock clock;
  private final BucketWatch bucket;
  private final PresenceCheck presence = new PresenceCheck();

  private final RestoredLosses restoredLosses;
  private final LateRevisionFinder lateFinder;
  private Optional<LateRevisions> late = Optional.empty();
  private long rounds;
  private Budget budget = FIRST_ROUND;
  private boolean buildRecorded;
  private List<String> landmarks = List.of();

  public BackupAudit(Repository repository, Lineage lineage, Clock clock) {
    this.opened = repository.log(lineage);
    this.lineage = lineage;
    this.resolver = new LineageResolver(repository, clock);
    this.clock = clock;
    this.restoredLosses = new RestoredLosses(repository.origins(), lineage);
    this.lateFinder = new LateRevisionFinder(repository, lineage);
    this.bucket = new BucketWatch(opened, clock);
  }

  /** Says that no round follows the next one, which then cannot leave entries for later. */
  public void expectLastRound() {
    budget = rounds == 0 ? ONLY_ROUND : LATER_ROUND;
  }

  /** Runs a round, and writes nothing. */
  public BackupVerdict run() throws IOException {
    return round(Optional.empty(), Recorder.NONE);
  }

  /**
   * Runs a round for the agent that writes the lineage, and records the result in the repository.
   *
   * @param source names the agent's host and the cluster's endpoints
   * @param sourceFenced whether the cluster refuses writes because of a CORRUPT alarm
   */
  public BackupVerdict runAndRecord(String source, boolean sourceFenced) throws IOException {
    if (!bucket.faults().isEmpty()) {
      boolean unused = bucket.poll(); // A short backup must also clear a fault that was corrected.
    }
    Optional<Audit> byAgent =
        Optional.of(new Audit(clock.instant(), source, sourceFenced, List.of()));
    Recorder recorder = new AgentRecorder();
    BackupVerdict verdict = round(byAgent, recorder);
    return verdict.has(BackupVerdict.Kind.DATA_LOST) && restoredLosses.clear()
        ? round(byAgent, recorder)
        : verdict;
  }

  /**
   * Checks the bucket if that is due, for the agent that writes the lineage. Returns whether the
   * result changes the verdict.
   */
  public boolean pollBucket() {
    return bucket.poll();
  }

  /**
   * Whether the oldest objects that the newest point needed in the last round are still there. A
   * lifecycle rule deletes these first. Costs two requests at most.
   */
  public boolean isBaseThere() throws IOException {
    for (String name : landmarks) {
      if (opened.store().size(name).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  private BackupVerdict round(Optional<Audit> byAgent, Recorder recorder) throws IOException {
    EntryLog log =
        new EntryLog(ReadCachingStore.forReport(opened.store()), opened.cipher(), lineage);
    if (ReadAhead.isRemote(log) && byAgent.isPresent()) {
      VerdictReader.prefetchForAgent(log);
    } else if (ReadAhead.isRemote(log)) {
      VerdictReader.prefetch(log);
    }
    CheckResults checks = new CheckResults(log);
    Optional<Audit> last = checks.audit();
    RecoveryPointIndex index = RecoveryPointIndex.read(log, newest -> true);
    Set<Damage> damage = new LinkedHashSet<>(stillThere(log, last));
    if (index.newest().isPresent()) {
      RecoverableRange newest = index.newest().get();
      damage.addAll(presence.checkNewest(log, newest, budget));
      landmarks = landmarks(log.names(), newest.base());
    }
    budget = LATER_ROUND;
    boolean withHistory = rounds++ % ROUNDS_PER_HISTORY == 0;
    // Damage makes an older range the newest that can be restored, so that has to be checked too.
    if (withHistory || !damage.isEmpty() || !index.damage().isEmpty()) {
      damage.addAll(checkHistory(log, index));
    }
    Optional<String> conflict =
        withHistory || last.flatMap(Audit::conflict).isPresent()
            ? resolver.conflictWith(lineage)
            : Optional.empty();
    Optional<Audit> source = byAgent.or(() -> last);
    Audit result =
        new Audit(
            clock.instant(),
            source.map(Audit::source).orElse(""),
            source.filter(Audit::sourceFenced).isPresent(),
            List.copyOf(damage),
            conflict);
    recorder.audit(checks, result);
    if ((withHistory || late.isEmpty()) && LateRevisions.arePossible(log)) {
      LateRevisions found = lateFinder.find();
      recorder.lateRevisions(log, found);
      late = Optional.of(found);
    }
    return new VerdictReader(log, late)
        .read(
            index,
            Optional.of(result),
            byAgent.isPresent() ? bucket.last() : BucketRecord.read(log));
  }

  /** Stores the findings of a round in the repository, or not. */
  private interface Recorder {
    Recorder NONE = new Recorder() {};

    default void audit(CheckResults checks, Audit result) throws IOException {}

    default void lateRevisions(EntryLog log, LateRevisions found) throws IOException {}
  }

  private final class AgentRecorder implements Recorder {
    @Override
    public void audit(CheckResults checks, Audit result) throws IOException {
      checks.set(result);
      if (!buildRecorded) {
        new AgentBuilds(opened).record(BuildInfo.current(), clock.instant());
        buildRecorded = true;
      }
    }

    @Override
    public void lateRevisions(EntryLog log, LateRevisions found) throws IOException {
      found.record(log);
    }
  }

  /** The damage of the last recorded round that was not repaired since. */
  private static List<Damage> stillThere(EntryLog log, Optional<Audit> last) throws IOException {
    Set<Long> seqs = new HashSet<>();
    for (Damage one : last.map(Audit::damage).orElse(List.of())) {
      log.seqNeeding(one.object()).ifPresent(seqs::add);
    }
    return PresenceCheck.confirm(log, seqs);
  }

  private static List<Damage> checkHistory(EntryLog log, RecoveryPointIndex newest)
      throws IOException {
    RecoveryPointIndex all = RecoveryPointIndex.read(log);
    List<Damage> damage = new ArrayList<>(all.damage());
    long newestBase = newest.newest().map(range -> range.base().seq()).orElse(Long.MAX_VALUE);
    List<RecoverableRange> older =
        all.recoverable().stream().filter(range -> range.base().seq() < newestBase).toList();
    // Each check holds a page of a listing.
    for (List<RecoverableRange> some : Lists.partition(older, RANGES_AT_A_TIME)) {
      ReadAhead.all(log, some, range -> PresenceCheck.checkOlder(log, range))
          .forEach(damage::addAll);
    }
    return damage;
  }

  private static List<String> landmarks(LineageObjectNames names, EntryHeader base) {
    return Stream.concat(
            Stream.of(names.entry(base.seq())),
            base.parts().stream().limit(1).map(part -> names.part(part.set(), part.number())))
        .toList();
  }
}
