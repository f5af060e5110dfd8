package io.lodestone.repository.verdict;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.lodestone.api.Remedy;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Whether the backup of one lineage can be relied on: up to when it can be restored, up to when a
 * drill has proved that, and what is wrong with it. An audit finds what the repository alone shows,
 * and a {@link BackupJudge} adds the rest. No front end computes a verdict of its own. Immutable.
 *
 * @param restorable the newest point that needs no object known to be damaged; empty if there is
 *     none
 * @param proved the last drill that has passed
 * @param checkedAt when the objects were last seen to exist; empty if nobody has looked
 * @param findings the most urgent first
 * @param damage the objects that are known to be damaged or missing
 * @param matchedSnapshot the last revision at which the backup was equal to a later snapshot of the
 *     cluster
 */
public record BackupVerdict(
    Lineage lineage,
    Optional<Point> restorable,
    Optional<Proof> proved,
    Optional<Instant> checkedAt,
    List<Finding> findings,
    List<Damage> damage,
    Optional<Proof> matchedSnapshot) {

  /** A running agent renews the verdict several times within this time. */
  private static final Duration FRESH = Duration.ofMinutes(2);

  private static final Comparator<Finding> MOST_URGENT_FIRST =
      Comparator.comparing((Finding finding) -> !finding.kind().isProblem())
          .thenComparing(Finding::kind);

  public BackupVerdict {
    findings = findings.stream().sorted(MOST_URGENT_FIRST).toList();
    damage = List.copyOf(damage);
  }

  /** A revision, and the last time at which it was the cluster's newest. */
  public record Point(long revision, Instant at) {}

  /**
   * A revision that a drill has restored, or that a snapshot has confirmed.
   *
   * @param stateAt when that revision was the cluster's newest; empty if that was not recorded
   * @param at when that check ran
   * @param etcdVersion the stock etcd that served the restored data, if any
   */
  public record Proof(
      long revision, Optional<Instant> stateAt, Instant at, Optional<String> etcdVersion) {
    public Proof(long revision, Optional<Instant> stateAt, Instant at) {
      this(revision, stateAt, at, Optional.empty());
    }

    /** Which kind of drill passed, for example {@code with stock etcd 3.5.30}. */
    public String drillKind() {
      return etcdVersion.map(version -> "with stock etcd " + version).orElse("without stock etcd");
    }
  }

  /** Something that a person has to know, and what to do about it. */
  public record Finding(Kind kind, String text, String hint, @JsonIgnore List<Remedy> remedies) {
    public Finding {
      remedies = List.copyOf(remedies);
    }
  }

  /**
   * What was found. Among problems and among warnings, the most urgent comes first. Metrics have
   * these names, so they must not change.
   */
  public enum Kind {
    /** The keys at hand cannot read the newest point. */
    UNREADABLE,
    /** The backup lacks an entry that was seen stored. */
    ROLLED_BACK,
    /** The newest point needs an object that is damaged or missing. */
    NEWEST_DAMAGED,
    /** No base was finished yet. */
    NO_BASE,
    /** The cluster has lost data, which only an earlier lineage has. */
    DATA_LOST,
    /** Some points may have the data of a member that differed from the others. */
    MEMBER_DIVERGED,
    DRILL_FAILED,
    /** Some points before a snapshot of the cluster are not what that snapshot says they were. */
    SNAPSHOT_DIFFERS,
    /**
     * The cluster takes no writes, as after a migration, so its backup gets none of the new ones.
     */
    SOURCE_FENCED,
    /** The newest point is intact, but some other object is not. */
    HISTORY_DAMAGED,
    /** The newest point is older than that of a working backup can be. */
    STOPPED,
    /** The lineage before this one was damaged. Only a warning: this one is intact. */
    RESTARTED,
    /** A member differs from the majority. Only a warning: the backup reads the others. */
    MEMBER_EXCLUDED,
    /** A recovery on bare machines would fail. Only a warning: a drill judges the data. */
    REHEARSAL_FAILED,
    /** Several lineages may be the one in use, so a restore would have to ask which to take. */
    LINEAGE_AMBIGUOUS,

    /** Kept files or notes that the newest base needs lose their object lock before it does. */
    LOCK_RENEWAL_FAILED,

    /** The server cannot renew notes that change. Only a warning: data and files stay locked. */
    LOCK_RENEWAL_PARTIAL,

    /** No renewal is recorded for the newest base. Only a warning: a copy may still be running. */
    LOCK_RENEWAL_OVERDUE,

    /** A scan of the members failed or never ended. Only a warning: no difference is known. */
    MEMBER_SCAN_UNFINISHED,
    /** The cluster lacks revisions that reached the backup only after it was restored. */
    LATE_REVISIONS,

    /** The bucket lacks a feature that every backup needs, such as conditional writes. */
    BUCKET_UNSAFE,

    /** Deletion, old versions or object lock do not work. Only a warning: a restore does. */
    BUCKET_LIMITED,
    /** The newest point is older than usual. Only a warning: the agent may be busy. */
    DELAYED,
    /** No drill has passed lately. Only a warning: nothing is known to be wrong. */
    UNPROVED;

    /**
     * Whether an audit finds it, and so an agent reports it. A {@link BackupJudge} adds the others.
     */
    public boolean isAudited() {
      return this != UNREADABLE && this != ROLLED_BACK && !isAboutAge();
    }

    /** Whether time alone brings it about. The stored points are as good as they were. */
    public boolean isAboutAge() {
      return this == STOPPED || this == DELAYED || this == UNPROVED;
    }

    public boolean isProblem() {
      return this != RESTARTED
          && this != MEMBER_EXCLUDED
          && this != MEMBER_SCAN_UNFINISHED
          && this != REHEARSAL_FAILED
          && this != BUCKET_LIMITED
          && this != DELAYED
          && this != UNPROVED
          && this != LOCK_RENEWAL_PARTIAL
          && this != LOCK_RENEWAL_OVERDUE;
    }

    /** The name in metrics and JSON, for example {@code data_lost}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The most urgent finding that is more than a warning; empty if the backup can be relied on. */
  public Optional<Finding> problem() {
    return findings.stream().filter(finding -> finding.kind().isProblem()).findFirst();
  }

  public boolean has(Kind kind) {
    return findings.stream().anyMatch(finding -> finding.kind() == kind);
  }

  /** Whether nobody has looked at the objects lately. */
  public boolean isStale(Instant now) {
    return checkedAt.filter(at -> Duration.between(at, now).abs().compareTo(FRESH) < 0).isEmpty();
  }

  /** For example {@code can be restored up to revision 57 (TIME); never proved by a drill}. */
  public String summary() {
    return restorable
            .map(point -> "can be restored up to revision " + point.revision() + time(point.at()))
            .orElse("cannot be restored")
        + proved
            .map(
                proof ->
                    "; proved up to revision "
                        + proof.revision()
                        + proof.stateAt().map(BackupVerdict::time).orElse("")
                        + " "
                        + proof.drillKind())
            .orElse("; never proved by a drill")
        + matchedSnapshot
            .map(
                proof ->
                    "; equal to a snapshot of the cluster at revision "
                        + proof.revision()
                        + proof.stateAt().map(BackupVerdict::time).orElse(""))
            .orElse("");
  }

  private static String time(Instant at) {
    return " (" + at.truncatedTo(ChronoUnit.SECONDS) + ")";
  }

  /**
   * Reads the verdict on a lineage from the newest headers and the recorded results of checks. If
   * it {@linkplain #isStale is stale}, a {@link BackupAudit} gives a fresh one.
   */
  public static BackupVerdict read(Repository repository, Lineage lineage) throws IOException {
    EntryLog log = repository.forReport().log(lineage);
    if (ReadAhead.isRemote(log)) {
      VerdictReader.prefetch(log);
    }
    Optional<CheckResults.Audit> audit = new CheckResults(log).audit();
    if (audit.flatMap(CheckResults.Audit::conflict).isPresent()) {
      // A person may have settled it since.
      Optional<String> conflict =
          new LineageResolver(repository, Clock.systemUTC()).conflictWith(lineage);
      audit = audit.map(last -> last.withConflict(conflict));
    }
    return new VerdictReader(log, Optional.empty())
        .read(RecoveryPointIndex.read(log, newest -> true), audit);
  }

  /** Whether {@link #read} would report that the newest point is damaged. Takes fewer requests. */
  public static boolean isNewestDamaged(Repository repository, Lineage lineage) throws IOException {
    EntryLog log = repository.forReport().log(lineage);
    RecoveryPointIndex index = RecoveryPointIndex.read(log, newest -> true);
    List<Damage> damage =
        new VerdictReader(log, Optional.empty()).knownDamage(index, new CheckResults(log).audit());
    return VerdictReader.isNewestDamaged(index, damage);
  }
}
