package io.lodestone.backup.status;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Remedy;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.LineageChoiceException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.deletions.DeletionIncident;
import io.lodestone.repository.deletions.DeletionReports;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription.LineageDescription;
import io.lodestone.repository.describe.RepositoryDescription.Range;
import io.lodestone.repository.files.AgentReports;
import io.lodestone.repository.lineage.Succession;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.notes.LineageOwner;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.notes.RehearsalRecord;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.owner.ForeignBackupException;
import io.lodestone.repository.owner.Ownership;
import io.lodestone.repository.remedy.UnmarkRemedy;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.retention.PredecessorRetention;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.state.SeenEntries;
import io.lodestone.repository.state.SeenEntry;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupJudge;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.restore.settings.AgentSettings;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * A cluster's backup at a glance. It is read from the repository and this machine, so it needs no
 * agent, and the cluster only if the repository does not know it by its name and endpoints.
 * Immutable.
 *
 * @param oldest the oldest point that can be restored
 * @param bytesPerDay what the lineage has gained since that point, on average; empty in its first
 *     hour
 * @param problems why the backup cannot be relied on
 * @param warnings what a person should know besides
 * @param coverage the ranges and gaps of the current lineage
 * @param earlier the lineages from before a restore, a migration or a loss, the newest first
 * @param requests empty for a folder, and while the log is too short
 * @param rehearsal the last one of the current lineage
 * @param recovery what it lacks is among the warnings too
 * @param agents those that were seen in the last week
 */
public record BackupStatus(
    BackupVerdict verdict,
    Optional<Instant> oldest,
    long storedBytes,
    OptionalLong bytesPerDay,
    List<Remark> problems,
    List<Remark> warnings,
    Coverage coverage,
    List<Earlier> earlier,
    Optional<RequestEstimate> requests,
    Optional<RehearsalRecord> rehearsal,
    RecoveryStatus recovery,
    List<AgentStatus.Agent> agents,
    boolean encrypted) {
  private static final Duration SHORTEST_FOR_GROWTH = Duration.ofHours(1);

  public BackupStatus {
    problems = List.copyOf(problems);
    warnings = List.copyOf(warnings);
    earlier = List.copyOf(earlier);
  }

  /**
   * A predecessor of the current lineage.
   *
   * @param keptBecause why retention must not thin it; empty if it may
   * @param endedBy what has replaced its cluster, if that is recorded
   */
  public record Earlier(
      Coverage coverage,
      Optional<BackupVerdict.Proof> proved,
      Optional<String> keptBecause,
      Optional<Succession> endedBy) {}

  /** Something that needs a person, and what to do. */
  public record Remark(String text, String hint, List<Remedy> remedies) {}

  /** Whether the lineage follows another one, and its first drill has neither run nor is late. */
  public boolean awaitsFirstDrill() {
    return verdict.proved().isEmpty()
        && !verdict.has(BackupVerdict.Kind.DRILL_FAILED)
        && !verdict.has(BackupVerdict.Kind.UNPROVED);
  }

  /** The last drill that an earlier lineage has passed. */
  public Optional<BackupVerdict.Proof> earlierProof() {

    return earlier.stream()
        .flatMap(one -> one.proved().stream())
        .max(Comparator.comparing(BackupVerdict.Proof::at));
  }

  /** Audits the lineage to which a cluster's backups go now. Fails if its keyset cannot read it. */
  public static BackupStatus of(
      AgentSettings.Cluster cluster, Map<String, String> variables, Clock clock)
      throws IOException {
    return of(cluster, variables, SeenEntries.here(), clock);
  }

  /** The same, for a machine that has seen these entries stored. */
  public static BackupStatus of(
      AgentSettings.Cluster cluster, Map<String, String> variables, SeenEntries memory, Clock clock)
      throws IOException {
    try (ObjectStore store = ClusterValues.repository(cluster, variables).open()) {
      Optional<SeenEntry> seen = memory.find(store.location(), Optional.of(cluster.name()));
      Repository repository = open(store, cluster, variables);
      Lineage lineage = lineageOf(cluster, variables, repository, clock);
      AgentReports reports = new AgentReports(store, repository.cipher(), lineage.clusterId());
      return of(repository, lineage, reports, seen, cluster, clock);
    }
  }

  static Repository open(
      ObjectStore store, AgentSettings.Cluster cluster, Map<String, String> variables)
      throws IOException {
    return Repository.open(store, ClusterValues.repository(cluster, variables).cipher())
        .forCluster(Optional.of(cluster.identity()))
        .forReport();
  }

  /** Asks the cluster only if the recorded owners do not settle which backup is its own. */
  static Lineage lineageOf(
      AgentSettings.Cluster cluster,
      Map<String, String> variables,
      Repository repository,
      Clock clock)
      throws IOException {
    Lineage recorded;
    try {
      recorded = new LineageResolver(repository.warningTo(warning -> {}), clock).current();
    } catch (LineageChoiceException e) {
      return askCluster(cluster, variables, repository).orElseThrow(() -> e);
    }
    return isKnown(cluster, new OwnerRecords(repository.origins()).read(recorded))
        ? recorded
        : askCluster(cluster, variables, repository).orElse(recorded);
  }

  private static boolean isKnown(AgentSettings.Cluster cluster, LineageOwner owner) {
    return owner.aliases().isEmpty()
        || owner.recognizes(cluster.identity())
        || cluster.identityAfterMove().filter(owner::recognizes).isPresent();
  }

  /** Empty if the cluster cannot be asked. Fails if it has no backup. */
  private static Optional<Lineage> askCluster(
      AgentSettings.Cluster cluster, Map<String, String> variables, Repository repository)
      throws IOException {
    Optional<Lineage> own;
    try (EtcdConnection connection =
        EtcdConnection.open(ClusterValues.source(cluster, variables))) {
      long history = Lineage.history(connection.clusterId(), ClusterValues.prefix(cluster));
      own = new Ownership(repository, cluster.identity(), connection::range).newest(history);
    } catch (ForeignBackupException e) {
      throw e;
    } catch (LodestoneException e) {
      // The cluster is down, or this machine lacks its certificates.
      return Optional.empty();
    }
    if (own.isEmpty()) {
      throw new LodestoneException(
          "the repository has no backup of " + cluster.identity().describe(),
          "start an agent for it");
    }
    return own;
  }

  private static BackupStatus of(
      Repository repository,
      Lineage lineage,
      AgentReports reports,
      Optional<SeenEntry> seen,
      AgentSettings.Cluster cluster,
      Clock clock)
      throws IOException {
    BackupVerdict verdict =
        BackupJudge.verdict(repository, lineage, seen, ClusterValues.limits(cluster), clock);
    requireReadable(verdict);
    LineageDescription stored = RepositoryDescriber.describe(repository, lineage);
    Instant now = clock.instant();
    List<Remark> problems = new ArrayList<>();
    List<Remark> warnings = new ArrayList<>();

    for (BackupVerdict.Finding finding : verdict.findings()) {
      (finding.kind().isProblem() ? problems : warnings)
          .add(new Remark(finding.text(), finding.hint(), finding.remedies()));
    }

    List<Earlier> earlier = earlier(repository, lineage, clock);

    ClusterValues.keepSuspension(cluster)
        .ifPresent(found -> warnings.add(remark(found.text(), found.hint())));
    CertificateExpiry.warnings(
            cluster.source().tls().certificateFile(), cluster.source().tls().caFile(), now)
        .forEach(text -> warnings.add(remark(text, CertificateExpiry.HINT)));
    MemberWarnings members = MemberWarnings.read(new RepositorySource(repository, lineage).notes());
    warnings.addAll(members.warnings());
    warnings.addAll(RepairWarnings.read(repository, lineage, earlier, now));
    RecoveryStatus recovery =
        RecoveryStatus.of(
            repository.fileSets(),
            members.voters(),
            verdict.restorable().map(BackupVerdict.Point::at).orElse(now),
            now);
    warnings.addAll(recovery.missing());
    AgentStatus agents =
        AgentStatus.read(
            reports, members.voters().stream().map(MemberList.Entry::name).toList(), now);
    warnings.addAll(agents.warnings());
    warnings.addAll(deletions(repository, lineage, now));
    LineageOwner owner = new OwnerRecords(repository.origins()).read(lineage);
    if (!isKnown(cluster, owner)) {
      warnings.add(
          remark(
              "this is the backup of " + owner.describe(),
              "make sure that these settings mean the same cluster"));
    }
    Coverage coverage = Coverage.of(stored, RepositoryDescriber.restorable(repository, verdict));
    return new BackupStatus(
        verdict,
        coverage.ranges().stream().map(Range::from).findFirst(),
        stored.storedBytes(),
        growth(stored),
        problems,
        warnings,
        coverage,
        earlier,
        RequestEstimate.of(stored, repository.root().requiresNotices())
            .filter(any -> ObjectStores.isRemote(repository.location())),
        new CheckResults(repository.log(lineage)).rehearsal(),
        recovery,
        agents.agents(),
        repository.isEncrypted(lineage));
  }

  /** The rest of a status is in notes that need the keys too. */
  private static void requireReadable(BackupVerdict verdict) {
    for (BackupVerdict.Finding found : verdict.findings()) {
      if (found.kind() == BackupVerdict.Kind.UNREADABLE) {
        throw new LodestoneException(found.text(), found.hint())
            .remediedBy(found.remedies().toArray(Remedy[]::new));
      }
    }
  }

  /** No agent audits a lineage that has ended, so this does. */
  private static List<Earlier> earlier(Repository repository, Lineage current, Clock clock)
      throws IOException {
    List<Earlier> earlier = new ArrayList<>();
    List<PredecessorRetention.Predecessor> predecessors =
        new PredecessorRetention(repository, current).list();
    Map<Lineage, Succession> endings =
        predecessors.isEmpty() ? Map.of() : new Successions(repository).endings(current);
    for (PredecessorRetention.Predecessor one : predecessors) {
      BackupVerdict verdict = new BackupAudit(repository, one.lineage(), clock).run();
      Coverage coverage =
          Coverage.of(
              RepositoryDescriber.describe(repository, one.lineage()),
              RepositoryDescriber.restorable(repository, verdict));
      Optional<Succession> endedBy = Optional.ofNullable(endings.get(one.lineage()));
      earlier.add(0, new Earlier(coverage, verdict.proved(), one.keptBecause(), endedBy));
    }
    return earlier;
  }

  /** Returns the automatic repairs and mass deletions of a lineage that still deserve a warning. */
  public static List<Remark> recentIncidents(Repository repository, Lineage lineage, Instant now)
      throws IOException {
    return Stream.concat(
            RepairWarnings.read(repository, lineage, List.of(), now).stream(),
            deletions(repository, lineage, now).stream())
        .toList();
  }

  private static List<Remark> deletions(Repository repository, Lineage lineage, Instant now)
      throws IOException {
    List<Remark> warnings = new ArrayList<>();
    List<Mark> marks = new Marks(repository.log(lineage)).list();
    Map<Long, DeletionIncident> deleted =
        marks.isEmpty() ? Map.of() : new DeletionReports(repository, lineage).byRevision();
    for (Mark mark : marks) {
      mark.until()
          .filter(now::isBefore)
          .ifPresent(until -> warnings.add(deletion(lineage, mark, until, deleted)));
    }
    return warnings;
  }

  private static Remark deletion(
      Lineage lineage, Mark mark, Instant until, Map<Long, DeletionIncident> deleted) {
    Optional<DeletionIncident> report = Optional.ofNullable(deleted.get(mark.revision()));
    return new Remark(
        "many keys were deleted at "
            + report
                .map(DeletionIncident::at)
                .orElse(mark.markedAt())
                .truncatedTo(ChronoUnit.SECONDS)
            + report.map(known -> ": " + known.description()).orElse(""),
        "revision "
            + mark.revision()
            + " has them, and is kept until "
            + until
            + "; unmark it if the deletion was intended",
        List.of(new UnmarkRemedy(lineage.toString(), mark.revision())));
  }

  private static Remark remark(String text, String hint) {
    return new Remark(text, hint, List.of());
  }

  private static OptionalLong growth(LineageDescription stored) {
    if (stored.ranges().isEmpty() || stored.bases().isEmpty()) {
      return OptionalLong.empty();
    }
    List<Range> ranges = stored.ranges();
    Duration span = Duration.between(ranges.get(0).from(), ranges.get(ranges.size() - 1).to());
    long gained = stored.storedBytes() - stored.bases().get(0).storedBytes();
    return span.compareTo(SHORTEST_FOR_GROWTH) < 0
        ? OptionalLong.empty()
        : OptionalLong.of(gained * Duration.ofDays(1).toMinutes() / span.toMinutes());
  }
}
