package io.lodestone.console.monitor;

import io.lodestone.api.KeyText;
import io.lodestone.console.monitor.MemberHealth.MemberState;
import io.lodestone.console.text.Formats;
import io.lodestone.console.text.RemedyCommands;
import io.lodestone.inspect.InspectionFinding.Verdict;
import io.lodestone.repository.verdict.BackupVerdict;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Something about a cluster that needs attention. Immutable.
 *
 * @param hint what to do about a finding of the backup's verdict
 */
public record Concern(Kind kind, Verdict verdict, String text, Optional<String> hint) {
  private static final double NEAR_QUOTA = 0.8;

  /** The kinds of concerns, the most urgent first. */
  public enum Kind {
    DOWN(Verdict.PROBLEM),
    NO_LEADER(Verdict.PROBLEM),
    ALARM(Verdict.PROBLEM),
    MEMBER_DOWN(Verdict.PROBLEM),
    BACKUP_FAILS(Verdict.PROBLEM),
    BACKUP_VERDICT(Verdict.PROBLEM),
    BACKUP_BEHIND(Verdict.PROBLEM),
    INSPECTION(Verdict.PROBLEM),
    MIGRATION(Verdict.WARNING),
    NEAR_QUOTA(Verdict.WARNING),
    BACKUP_RESTARTED(Verdict.WARNING),
    NO_AGENT(Verdict.WARNING),
    BACKUP_DELAYED(Verdict.WARNING),
    REPLICA_DOWN(Verdict.WARNING),
    NOT_BACKED_UP(Verdict.WARNING),
    NOT_PROVED(Verdict.WARNING);

    private final Verdict verdict;

    Kind(Verdict verdict) {
      this.verdict = verdict;
    }

    /** The name of the page that tells more; empty if that is the cluster's overview. */
    public String page() {
      return switch (this) {
        case DOWN, NO_LEADER, ALARM, MEMBER_DOWN -> "";
        case BACKUP_FAILS,
            BACKUP_VERDICT,
            BACKUP_RESTARTED,
            BACKUP_BEHIND,
            BACKUP_DELAYED,
            NO_AGENT,
            NOT_BACKED_UP,
            NOT_PROVED ->
            "backups";
        case INSPECTION -> "inspections";
        case MIGRATION -> "migration";
        case NEAR_QUOTA -> "usage";
        case REPLICA_DOWN -> "replicas";
      };
    }

    private Optional<Concern> when(boolean holds, String text) {
      return holds
          ? Optional.of(new Concern(this, verdict, text, Optional.empty()))
          : Optional.empty();
    }
  }

  /** All concerns of a cluster, the most urgent first. */
  static List<Concern> of(Cluster cluster, ClusterStatus health, Optional<BackupHealth> backup) {
    long problems = cluster.lastInspection().map(run -> run.count(Verdict.PROBLEM)).orElse(0L);
    Optional<Concern> inspected =
        Kind.INSPECTION.when(
            problems > 0, "the last inspection found " + Formats.count(problems, "problem"));
    Stream<Optional<Concern>> ofBackup =
        backup
            .map(known -> ofBackup(known, cluster))
            .orElseGet(() -> Stream.of(Kind.NOT_BACKED_UP.when(true, "no backup is set up")));
    return Stream.of(ofMembers(health), ofBackup, Stream.of(inspected))
        .flatMap(part -> part)
        .flatMap(Optional::stream)
        .sorted(Comparator.comparing(Concern::kind))
        .toList();
  }

  private static Stream<Optional<Concern>> ofMembers(ClusterStatus cluster) {
    boolean answers = !cluster.answering().isEmpty();
    List<String> silent =
        cluster.members().stream()
            .filter(member -> member.state() == MemberState.UNREACHABLE)
            .map(MemberHealth::name)
            .toList();
    List<String> alarms = cluster.alarmsExceptFence();
    double full =
        cluster
            .fullest()
            .map(member -> (double) member.sizeBytes() / member.quotaBytes())
            .orElse(0.0);
    return Stream.of(
        Kind.DOWN.when(cluster.isDown(), "no member is responding"),
        Kind.NO_LEADER.when(answers && !cluster.hasLeader(), "there is no leader"),
        Kind.ALARM.when(
            !alarms.isEmpty(),
            "writes are blocked by the "
                + String.join(" and ", alarms)
                + (alarms.size() == 1 ? " alarm" : " alarms")),
        Kind.MEMBER_DOWN.when(
            answers && !silent.isEmpty(), "no response from " + String.join(", ", silent)),
        Kind.MIGRATION.when(cluster.isFenced(), "a migration has stopped writes to this cluster"),
        Kind.MIGRATION.when(
            cluster.migration().flatMap(MigrationOverview::failure).isPresent(),
            "the migration has failed"),
        Kind.NEAR_QUOTA.when(
            full >= NEAR_QUOTA, "the database is at " + Math.round(100 * full) + "% of its quota"),
        Kind.REPLICA_DOWN.when(
            cluster.replicas().stream().anyMatch(replica -> replica.failure().isPresent()),
            "a replica is not responding"),
        Kind.REPLICA_DOWN.when(
            cluster.replicas().stream().anyMatch(replica -> replica.fault().isPresent()),
            "a replica has a fault"));
  }

  private static Stream<Optional<Concern>> ofBackup(BackupHealth backup, Cluster cluster) {
    if (backup.failure().isPresent()) {
      return Stream.of(Kind.BACKUP_FAILS.when(true, "the repository cannot be read"));
    }
    if (backup.tail().isEmpty()) {
      return Stream.of(
          Kind.BACKUP_FAILS.when(
              backup.polledAt().isPresent(), "no backup of this cluster was found"));
    }
    // A user who may read only one prefix cannot run a drill.
    boolean drillable = cluster.config().rootPrefix().isEmpty();
    Stream<Optional<Concern>> findings =
        backup.verdict().stream()
            .flatMap(verdict -> verdict.findings().stream())
            .filter(found -> drillable || found.kind() != BackupVerdict.Kind.UNPROVED)
            .map(found -> Optional.of(of(found)));
    return Stream.concat(
        findings,
        Stream.of(Kind.NO_AGENT.when(backup.writer().isEmpty(), "no backup agent is running")));
  }

  private static Concern of(BackupVerdict.Finding found) {
    Kind kind =
        switch (found.kind()) {
          case STOPPED -> Kind.BACKUP_BEHIND;
          case DELAYED -> Kind.BACKUP_DELAYED;
          case UNPROVED -> Kind.NOT_PROVED;
          default -> found.kind().isProblem() ? Kind.BACKUP_VERDICT : Kind.BACKUP_RESTARTED;
        };
    return new Concern(
        kind,
        kind.verdict,
        KeyText.visible(found.text()),
        Optional.of(KeyText.visible(RemedyCommands.hint(found))));
  }
}
