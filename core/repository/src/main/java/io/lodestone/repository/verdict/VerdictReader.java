package io.lodestone.repository.verdict;

import com.google.common.collect.RangeSet;
import io.lodestone.api.Quantities;
import io.lodestone.api.Remedy;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.chain.UnspannedEntries;
import io.lodestone.repository.divergence.DivergedMember;
import io.lodestone.repository.divergence.Divergence;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.divergence.MemberFindings;
import io.lodestone.repository.divergence.PendingScan;
import io.lodestone.repository.notes.BucketRecord;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.notes.CheckResults.Audit;
import io.lodestone.repository.notes.CheckResults.Drill;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.notes.LateRevisions;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.LineageOrigin.Loss;
import io.lodestone.repository.notes.LockRenewalRecord;
import io.lodestone.repository.notes.Notes;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.notes.RehearsalRecord;
import io.lodestone.repository.notes.SnapshotComparison;
import io.lodestone.repository.notes.SnapshotComparisons;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.remedy.LineageRemedy;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.repository.verdict.BackupVerdict.Finding;
import io.lodestone.repository.verdict.BackupVerdict.Kind;
import io.lodestone.repository.verdict.BackupVerdict.Point;
import io.lodestone.repository.verdict.BackupVerdict.Proof;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Computes the {@link BackupVerdict} of a lineage from the headers of its log and the results of
 * its checks. It uses no second repository and no detour: the verdict is about this repository, and
 * promises only what needs no damaged object. Used once.
 */
final class VerdictReader {

  /** How long after a base the renewal of locks may take. */
  private static final Duration RENEWAL_TIME = Duration.ofMinutes(10);

  private static final String IF_UNLOCKED =
      ". If the bucket has no object lock, allow s3:GetBucketObjectLockConfiguration, so that the writer can tell";

  private final EntryLog log;
  private final Lineage lineage;
  private final CheckResults checks;
  private final Optional<LateRevisions> foundLate;
  private final List<Finding> findings = new ArrayList<>();

  /** Takes an audit's result for late revisions, if it has one, in place of the recorded one. */
  public VerdictReader(EntryLog log, Optional<LateRevisions> foundLate) {
    this.foundLate = foundLate;
    this.log = log;
    this.lineage = log.lineage();
    this.checks = new CheckResults(log);
  }

  /**
   * Returns the verdict on the lineage.
   *
   * @param index has the newest range at least
   * @param audit the last look at the objects
   */
  public BackupVerdict read(RecoveryPointIndex index, Optional<Audit> audit) throws IOException {
    return read(index, audit, BucketRecord.read(log));
  }

  /** The same for an agent, which knows its last check of the bucket without a request. */
  public BackupVerdict read(
      RecoveryPointIndex index, Optional<Audit> audit, Optional<BucketRecord> bucket)
      throws IOException {
    for (BucketRecord.Fault fault : bucket.map(BucketRecord::faults).orElse(List.of())) {
      add(fault.required() ? Kind.BUCKET_UNSAFE : Kind.BUCKET_LIMITED, fault.text(), fault.hint());
    }
    List<Damage> damage = knownDamage(index, audit);
    Optional<Point> restorable = judgeDamage(index, damage);
    Optional<Drill> drill = checks.drill();
    drill.ifPresent(this::judgeDrill);
    checks.rehearsal().ifPresent(this::judgeRehearsal);
    SnapshotComparisons.Results comparisons = new SnapshotComparisons(log).read();
    comparisons.differences().forEach(this::judgeDifference);
    judgeOrigin();
    if (LateRevisions.arePossible(log)) {
      judgeLateRevisions();
    }
    if (ReadAhead.isRemote(log) && index.newest().isPresent()) {
      LockRenewalRecord.read(log)
          .ifPresent(last -> judgeLocks(last, index.newest().orElseThrow(), audit));
    }
    audit.flatMap(Audit::conflict).ifPresent(this::judgeConflict);
    MemberChecks.State members = new MemberChecks(log).readState();
    Predicate<Proof> trusted = judgeMembers(members.findings());
    members
        .pendingScan()
        .filter(scan -> audit.map(Audit::at).filter(scan::isOverdue).isPresent())
        .ifPresent(this::judgeScan);
    if (audit.filter(Audit::sourceFenced).isPresent()) {
      add(
          Kind.SOURCE_FENCED,
          "the cluster refuses writes because of a CORRUPT alarm, as the source of a migration does after the cutover",
          "if its clients have moved, back up the new cluster, since this backup gets none"
              + " of their writes. Otherwise inspect it",
          RepositoryRemedy.INSPECT);
    }
    return new BackupVerdict(
        lineage,
        restorable,
        proof(drill).filter(trusted),
        audit.map(Audit::at),
        findings,
        damage,
        comparisons
            .agreed()
            .map(match -> new Proof(match.revision(), Optional.of(match.stateAt()), match.at()))
            .filter(trusted));
  }

  /** The damage that the headers show, or that a check has recorded. */
  List<Damage> knownDamage(RecoveryPointIndex index, Optional<Audit> audit) throws IOException {
    Set<Damage> damage = new LinkedHashSet<>(index.damage());
    audit.ifPresent(last -> damage.addAll(last.damage()));
    damage.addAll(checks.damage());
    return List.copyOf(damage);
  }

  /** Reads the small objects of a verdict together, into the cache that {@code log} must have. */
  public static void prefetch(EntryLog log) throws IOException {
    prefetch(log, List.of(BucketRecord.objectName(log)));
  }

  private static void prefetch(EntryLog log, List<String> more) throws IOException {
    LineageObjectNames names = log.names();
    List<String> notes = new ArrayList<>(List.of(names.writer(), names.origin(), names.proof()));
    Stream.of("audit", "verify", "drill", "snapshot", "members", "rehearsal", "locks")
        .map(names::check)
        .forEach(notes::add);
    notes.addAll(more);
    Notes.prefetch(log, notes);
    UnspannedEntries.prefetchNewest(log);
  }

  /** Like {@link #prefetch(EntryLog)}, without the last check of the bucket. */
  public static void prefetchForAgent(EntryLog log) throws IOException {
    prefetch(log, List.of());
  }

  private Optional<Point> judgeDamage(RecoveryPointIndex index, List<Damage> damage)
      throws IOException {
    Optional<RecoverableRange> newest = index.without(damage).newest();
    if (damage.isEmpty() && newest.isEmpty()) {
      add(
          Kind.NO_BASE,
          "nothing can be restored: no base has been completed",
          "keep an agent running until it has taken one");
    } else if (isNewestDamaged(index, damage)) {
      add(
          Kind.NEWEST_DAMAGED,
          "the newest point needs a damaged object: " + newestOf(damage).message(),
          "check the bucket's lifecycle rules. A running agent takes a new base automatically; otherwise take one",
          RepositoryRemedy.TAKE_BASE);
      newest = RecoveryPointIndex.read(log).without(damage).newest();
    } else if (!damage.isEmpty()) {
      judgeHistory(damage);
    }
    return newest.map(range -> new Point(range.end().revision(), range.end().at()));
  }

  static boolean isNewestDamaged(RecoveryPointIndex index, List<Damage> damage) throws IOException {
    return index
        .without(damage)
        .newest()
        .map(
            range ->
                range.cutBy().isPresent()
                    || range.lastSeq() != index.newest().orElseThrow().lastSeq())
        .orElse(!damage.isEmpty());
  }

  private void judgeHistory(List<Damage> damage) throws IOException {
    List<String> accepted = checks.acceptedDamage();
    List<Damage> open = damage.stream().filter(one -> !accepted.contains(one.object())).toList();
    if (!open.isEmpty()) {
      add(
          Kind.HISTORY_DAMAGED,
          "a check failed, but the newest point needs no damaged object: "
              + newestOf(open).message(),
          "put the objects back from a copy, and verify the backup. Or accept the loss of the points that need them",
          RepositoryRemedy.VERIFY,
          RepositoryRemedy.ACCEPT);
    }
  }

  private Damage newestOf(List<Damage> damage) throws IOException {
    TreeMap<Long, Damage> bySeq = new TreeMap<>();
    for (Damage one : damage) {
      bySeq.putIfAbsent(log.seqNeeding(one.object()).orElse(0), one);
    }
    return bySeq.lastEntry().getValue();
  }

  private void judgeLocks(LockRenewalRecord last, RecoverableRange newest, Optional<Audit> audit) {
    Instant now = audit.map(Audit::at).orElse(newest.end().at());
    if (last.failure().isPresent()) {
      add(
          Kind.LOCK_RENEWAL_FAILED,
          "kept files and notes could not be stored again, so their object lock ends before that of the newest base: "
              + last.failure().get(),
          "allow reading and writing all objects of the repository. A running agent then tries again; otherwise repeat the backup or copy"
              + IF_UNLOCKED);
    } else if (last.baseSeq() < newest.base().seq()
        && now.isAfter(newest.base().state().at().plus(RENEWAL_TIME))) {
      add(
          Kind.LOCK_RENEWAL_OVERDUE,
          "kept files and notes were not stored again after the newest base, so their object lock may end before its own",
          "start the agent, or repeat the backup or copy, with this release or a later one");
    } else if (last.partial()) {
      add(
          Kind.LOCK_RENEWAL_PARTIAL,
          "the server does not honour If-Match, so any object lock on repository.json and on the lineage's origin, owner and findings is not renewed",
          "upgrade the server, or keep a copy on one that does" + IF_UNLOCKED);
    }
  }

  private void judgeConflict(String conflict) {
    add(
        Kind.LINEAGE_AMBIGUOUS,
        "a restore would have to ask which lineage to take: " + conflict,
        "stop the cluster that is not in use, or its agent. If "
            + lineage
            + " is in use, record that",
        new LineageRemedy(LineageRemedy.Action.ACCEPT, lineage.toString()));
  }

  private void judgeDrill(Drill drill) {
    drill
        .failure()
        .ifPresent(
            why ->
                add(
                    Kind.DRILL_FAILED,
                    "the drill of revision " + drill.revision() + " failed: " + why,
                    "take a new base, then repeat the drill",
                    RepositoryRemedy.TAKE_BASE,
                    RepositoryRemedy.RUN_DRILL));
  }

  private void judgeRehearsal(RehearsalRecord rehearsal) {
    if (!rehearsal.failed().isEmpty()) {
      add(
          Kind.REHEARSAL_FAILED,
          "the rehearsal of "
              + rehearsal.at().truncatedTo(ChronoUnit.SECONDS)
              + " failed its checks of: "
              + String.join(", ", rehearsal.failed()),
          "rehearse the recovery again to see why; one that passes clears this finding");
    }
  }

  private void judgeDifference(SnapshotComparison comparison) {
    add(
        Kind.SNAPSHOT_DIFFERS,
        "the backup of revisions "
            + comparison.firstRevision()
            + " to "
            + comparison.revision()
            + " differs from the snapshot after it: "
            + comparison.difference().orElse(""),
        "compare the cluster's members, since one of them may have different data."
            + " Restore a later point if you can; then accept the difference",
        RepositoryRemedy.INSPECT,
        RepositoryRemedy.ACCEPT);
  }

  /** Returns which proofs still count. One of a diverged member's data proves nothing. */
  private Predicate<Proof> judgeMembers(MemberFindings members) throws IOException {
    if (!members.excluded().isEmpty()) {
      add(
          Kind.MEMBER_EXCLUDED,
          "the data of "
              + DivergedMember.describe(members.excluded())
              + " differs from the majority's, so the backup reads only the other members",
          "let that member rejoin the cluster with an empty data directory, and check the result",
          RepositoryRemedy.REJOIN_MEMBER,
          RepositoryRemedy.INSPECT);
    }
    Predicate<Proof> trusted = proof -> true;
    if (members.divergences().isEmpty()) {
      return trusted;
    }
    RecoveryPointIndex all = RecoveryPointIndex.read(log);
    for (Divergence divergence : members.divergences()) {
      RangeSet<Long> affected = divergence.affected(all);
      if (divergence.isOpen() || !affected.isEmpty()) {
        judgeDivergence(divergence.stage(), divergence.describe(affected));
        trusted =
            trusted.and(
                proof ->
                    !affected.contains(proof.revision())
                        && (proof.revision() < divergence.afterRevision()
                            || proof.at().isAfter(divergence.foundAt())));
      }
    }
    return trusted;
  }

  private void judgeScan(PendingScan scan) {
    add(
        Kind.MEMBER_SCAN_UNFINISHED,
        "the backup may have a diverged member's data, since the comparison of the members that began at "
            + scan.since().truncatedTo(ChronoUnit.SECONDS)
            + scan.failure().map(reason -> " has failed: " + reason).orElse(" has not finished"),
        "check that each member answers at one of the endpoints or at its advertised URL. A running agent compares them"
            + " again within its hash-interval; otherwise repeat the backup. If they cannot be reached directly, set hash-interval to never");
  }

  private void judgeDivergence(Divergence.Stage stage, String text) {
    switch (stage) {
      case NO_MAJORITY ->
          add(
              Kind.MEMBER_DIVERGED,
              text,
              "start any member that is down, or find out which member is right and replace the others",
              RepositoryRemedy.INSPECT);
      case NEEDS_BASE ->
          add(
              Kind.MEMBER_DIVERGED,
              text,
              "a running agent takes a new base from the majority; otherwise take one",
              RepositoryRemedy.TAKE_BASE);
      case REPAIRED ->
          add(
              Kind.MEMBER_DIVERGED,
              text,
              "later revisions come from the majority and can be restored, so accept the finding",
              RepositoryRemedy.ACCEPT);
      case ACCEPTED -> {}
    }
  }

  private void judgeOrigin() throws IOException {
    Origins origins = new Origins(log);
    Optional<LineageOrigin> origin = origins.of(lineage).filter(known -> !known.accepted());
    if (origin.isEmpty()) {
      return;
    }
    for (Loss loss : origins.openLosses(origin.get())) {
      add(
          Kind.DATA_LOST,
          loss.describe(),
          "restore lineage "
              + loss.lineage()
              + ". If the cluster's current state is intended, accept the loss",
          new LineageRemedy(LineageRemedy.Action.RESTORE, loss.lineage().toString()),
          RepositoryRemedy.ACCEPT);
    }
    Optional<Lineage> damaged =
        Optional.of(lineage)
            .filter(later -> later.timeline() > 1 && origin.get().afterDamage())
            .map(Lineage::previousTimeline);
    if (damaged.isPresent() && origins.exists(damaged.get().toString())) {
      add(
          Kind.RESTARTED,
          "lineage "
              + damaged.get()
              + " was found damaged; the backup started over at "
              + origin.get().beganAt().truncatedTo(ChronoUnit.SECONDS),
          "find out what damaged it. Then accept the damage, or drop that lineage",
          RepositoryRemedy.ACCEPT,
          new LineageRemedy(LineageRemedy.Action.DROP, damaged.get().toString()));
    }
  }

  private void judgeLateRevisions() throws IOException {
    LateRevisions recorded = LateRevisions.read(log);
    LateRevisions late = foundLate.orElse(recorded);
    boolean accepted =
        recorded.accepted()
            && recorded.lineage().equals(late.lineage())
            && recorded.last() >= late.last();
    if (late.last() > late.restored() && !accepted) {
      add(
          Kind.LATE_REVISIONS,
          "the cluster lacks "
              + Quantities.count(late.last() - late.restored(), "later revision")
              + " of lineage "
              + late.lineage()
              + ": revision "
              + late.restored()
              + " was restored, and the backup reached "
              + late.last()
              + " only afterwards, as from an outage journal",
          "restore the keys that you need from that lineage, then accept the finding. Or recover all of it, which discards the writes since the restore",
          new LineageRemedy(LineageRemedy.Action.RESTORE_KEYS, late.lineage()),
          RepositoryRemedy.ACCEPT,
          new LineageRemedy(LineageRemedy.Action.REPLACE_CLUSTER, late.lineage()));
    }
  }

  private Optional<Proof> proof(Optional<Drill> drill) throws IOException {
    return new DrillProofs(log)
        .last()
        .map(
            proof ->
                new Proof(
                    proof.revision(),
                    drill
                        .filter(last -> last.revision() == proof.revision())
                        .flatMap(Drill::stateAt),
                    proof.provedAt(),
                    proof.etcdVersion()));
  }

  private void add(Kind kind, String text, String hint, Remedy... remedies) {
    findings.add(new Finding(kind, text, hint, List.of(remedies)));
  }
}
