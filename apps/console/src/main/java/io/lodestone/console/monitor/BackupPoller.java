package io.lodestone.console.monitor;

import com.google.common.collect.Iterables;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.console.config.ClusterConfig.BackupConfig;
import io.lodestone.console.monitor.ClusterStatus.Sighting;
import io.lodestone.console.monitor.MetricHistory.Metric;
import io.lodestone.console.request.Failure;
import io.lodestone.console.request.RequestException;
import io.lodestone.console.text.Formats;
import io.lodestone.inspect.InspectionHistory;
import io.lodestone.repository.LineageChoiceException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription.Range;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.owner.Ownership;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.state.SeenEntries;
import io.lodestone.repository.state.SeenEntry;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupJudge;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.restore.archive.NotARepositoryException;
import io.lodestone.restore.archive.RepositoryOrSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Polls the repository of one cluster. A poll reads the end of the log. Every {@value
 * #POLLS_PER_VERDICT}rd also reads the verdict, and every {@value #POLLS_PER_REFRESH}th the
 * restorable ranges, the proof and the last inspection, and tries the keys. {@link #poll} is
 * confined to one thread at a time; the rest is thread-safe.
 */
final class BackupPoller {
  private static final int POLLS_PER_VERDICT = 3;
  private static final int POLLS_PER_REFRESH = 12;

  /** A poll that takes longer counts as failed, although the object store's client still waits. */
  private static final Duration LONGEST_POLL = Duration.ofSeconds(20);

  private final BackupConfig config;
  private final boolean shared;
  private final HealthPoller cluster;
  private final MetricHistory history;
  private final Clock clock;
  private final AtomicBoolean stale = new AtomicBoolean();
  private volatile Optional<Repository> repository = Optional.empty();
  private volatile boolean snapshot;
  private volatile BackupHealth health = BackupHealth.UNKNOWN;
  private volatile Optional<Instant> pollingSince = Optional.empty();
  private volatile boolean hasPolled;
  private long polls;

  /** The audits that the console runs itself, of the present lineage only. */
  private Map<Lineage, BackupAudit> audit = Map.of();

  private Optional<BackupJudge> judge = Optional.empty();

  /** The last time at which the cluster was seen with no revision that the backup lacks. */
  private Instant lastComplete = Instant.EPOCH;

  /**
   * @param shared whether other clusters of the console have the same repository
   */
  BackupPoller(
      BackupConfig config,
      boolean shared,
      HealthPoller cluster,
      MetricHistory history,
      Clock clock) {
    this.config = config;
    this.shared = shared;
    this.cluster = cluster;
    this.history = history;
    this.clock = clock;
  }

  BackupHealth health() {
    Instant now = clock.instant();
    return pollingSince
        .filter(since -> since.plus(LONGEST_POLL).isBefore(now))
        .map(
            since ->
                health.failed(
                    now,
                    new Failure(
                        503,
                        "the repository has not responded for "
                            + Formats.seconds((double) Duration.between(since, now).toSeconds()),
                        "check the object store and the network")))
        .orElse(health);
  }

  Repository repository() {
    Optional<Failure> failure = health().failure();
    if (failure.isPresent() && (repository.isEmpty() || failure.get().isAbsence())) {
      throw RequestException.unavailable(failure.get().message(), failure.get().hint());
    }
    return repository.orElseThrow(
        () ->
            RequestException.unavailable(
                "the repository is still being opened", "try again in a moment"));
  }

  Lineage lineage() {
    Repository unused = repository();
    if (!hasPolled) {
      throw RequestException.unavailable(
          "the repository is still being read", "try again in a moment");
    }
    return health
        .lineage()
        .orElseThrow(
            () ->
                RequestException.notFound(
                    "the repository has no backup of this cluster",
                    "start an agent, or choose another lineage under Backups"));
  }

  void invalidate() {
    stale.set(true);
  }

  void poll() {
    pollingSince = Optional.of(clock.instant());
    try {
      health = read(open(), cluster.health());
      health
          .recoveryPointSeconds()
          .ifPresent(seconds -> history.add(Metric.BACKUP_LAG, clock.instant(), seconds));
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      health = health.failed(clock.instant(), Failure.of(e));
    } finally {
      pollingSince = Optional.empty();
      hasPolled = true;
    }
  }

  private Repository open() throws IOException {
    if (repository.isEmpty()) {
      RepositoryOrSnapshot opener = opener();
      try {
        repository = Optional.of(opener.open());
      } catch (NotARepositoryException e) {
        Repository imported = opener.openSnapshot();
        snapshot = true;
        repository = Optional.of(imported);
      }
    }
    return repository.get();
  }

  private RepositoryOrSnapshot opener() {
    RepositorySettings settings = config.repository();
    RepositoryOrSnapshot opener =
        RepositoryOrSnapshot.at(settings.address())
            .withKeyset(settings.cipher())
            .withArchives(config.archives());
    return settings.credentials().map(opener::withCredentials).orElse(opener);
  }

  /** Returns whether the repository is only a temporary copy of a snapshot. */
  boolean isSnapshot() {
    return snapshot;
  }

  private BackupHealth read(Repository opened, ClusterStatus members) throws IOException {
    Optional<Long> id =
        members
            .lastSeen()
            .filter(seen -> !snapshot) // which does not name its cluster
            .map(seen -> Lineage.history(seen.clusterId(), config.prefix()));
    boolean verdictIsDue = polls % POLLS_PER_VERDICT == 0;
    boolean refresh =
        polls++ % POLLS_PER_REFRESH == 0
            || stale.getAndSet(false)
            || health.failure().isPresent()
            || health.tail().isEmpty()
            || (id.isPresent() && !id.equals(health.lineage().map(Lineage::clusterId)))
            || (verdictIsDue && opened.hasNextTimeline(health.lineage().orElseThrow()));
    Optional<Lineage> lineage = refresh ? findLineage(opened, id) : health.lineage();
    Optional<LogTail> tail =
        lineage.isPresent() ? LogTail.read(opened.log(lineage.get())) : Optional.empty();
    if (tail.isEmpty()) {
      return BackupHealth.empty(
          members.members().isEmpty() ? Optional.empty() : Optional.of(clock.instant()));
    }
    if (refresh || mayBeRolledBack(tail.get())) {
      judge = Optional.of(readJudge(lineage.get()));
    }
    Instant asked = clock.instant();
    BackupVerdict verdict =
        refresh || verdictIsDue
            ? judge.orElseThrow().judge(audited(opened, lineage.get(), tail.get()), asked)
            : health.verdict().orElseThrow();
    boolean sameDamage =
        health.verdict().map(BackupVerdict::damage).equals(Optional.of(verdict.damage()));
    List<Range> ranges =
        refresh || !sameDamage
            ? RepositoryDescriber.restorable(opened, verdict)
            : health.restorable();
    return new BackupHealth(
        Optional.of(clock.instant()),
        lineage,
        tail,
        members
            .lastSeen()
            .filter(seen -> !members.isDown())
            .flatMap(seen -> recoveryPoint(seen, tail.get(), verdict)),
        verdict.has(BackupVerdict.Kind.NEWEST_DAMAGED) ? ranges : upTo(tail.get(), ranges),
        (refresh ? new DrillProofs(opened.log(lineage.get())).last() : health.proof())
            .filter(proof -> verdict.proved().isPresent()),
        Optional.of(verdict),
        refresh && !verdict.has(BackupVerdict.Kind.UNREADABLE)
            ? new InspectionHistory(opened).newest(lineage.get(), 1).stream().findFirst()
            : health.inspection(),
        Optional.empty());
  }

  private boolean mayBeRolledBack(LogTail tail) {
    return health.tail().filter(before -> before.at().isAfter(tail.at())).isPresent()
        || health.verdict().filter(last -> last.has(BackupVerdict.Kind.ROLLED_BACK)).isPresent();
  }

  /** Reads what the verdict on a lineage needs besides an audit. */
  BackupJudge readJudge(Lineage lineage) throws IOException {
    Repository opened = repository.orElseThrow();
    Optional<SeenEntry> seen =
        SeenEntries.here().find(opened.location(), config.clusterName(), lineage);
    return BackupJudge.read(opened, lineage, seen, config.limits(), clock);
  }

  /**
   * The verdict that an agent keeps up to date. Without one, the console audits the backup itself.
   */
  private BackupVerdict audited(Repository opened, Lineage lineage, LogTail tail)
      throws IOException {
    if (BackupHealth.activeWriter(tail.writer(), clock.instant()).isPresent()) {
      BackupVerdict recorded = BackupVerdict.read(opened, lineage);
      if (!recorded.isStale(clock.instant())) {
        return recorded;
      }
    }
    if (!audit.containsKey(lineage)) {
      audit = Map.of(lineage, new BackupAudit(opened, lineage, clock));
    }
    return audit.get(lineage).run();
  }

  /**
   * A cluster that was never seen is found by the recorded owners, or else is taken for the only
   * one in a repository of its own.
   */
  private Optional<Lineage> findLineage(Repository opened, Optional<Long> id) throws IOException {
    ConfiguredCluster configured =
        ConfiguredCluster.here(config.clusterName(), cluster.connection().endpoints());
    if (id.isPresent()) {
      Optional<Lineage> newest = opened.newest(id.get());
      if (newest.isPresent() && !newest.equals(health.lineage())) {
        new Ownership(opened, configured, cluster.connection()::range).requireOwn(newest.get());
      }
      return newest;
    }
    try {
      if (opened.lineages().isEmpty()) {
        return Optional.empty();
      }
      Lineage current =
          new LineageResolver(
                  opened.forCluster(Optional.of(configured)).warningTo(warning -> {}), clock)
              .current();
      boolean certain =
          !shared
              || snapshot
              || new OwnerRecords(opened.origins()).read(current).recognizes(configured);
      return certain ? Optional.of(current) : Optional.empty();
    } catch (LineageChoiceException e) {
      return Optional.empty(); // The page of backups offers them all.
    }
  }

  /** Empty if the verdict says that the age of the backup is not what would be lost. */
  private Optional<Double> recoveryPoint(Sighting seen, LogTail tail, BackupVerdict verdict) {
    if (verdict.has(BackupVerdict.Kind.NEWEST_DAMAGED)) {
      return verdict
          .restorable()
          .map(
              point ->
                  Math.max(0, Duration.between(point.at(), clock.instant()).toMillis() / 1000.0));
    }
    return verdict.has(BackupVerdict.Kind.DATA_LOST)
            || verdict.has(BackupVerdict.Kind.SOURCE_FENCED)
        ? Optional.empty()
        : Optional.of(recoveryPoint(seen, tail));
  }

  /** The time since the last moment that the backup is known to cover. */
  private double recoveryPoint(Sighting seen, LogTail tail) {
    if (tail.revision() >= seen.revision()) {
      lastComplete = seen.at();
    }
    Instant covered = Collections.max(List.of(tail.at(), lastComplete));
    return tail.revision() == seen.revision()
        ? 0
        : Math.max(0, Duration.between(covered, clock.instant()).toMillis() / 1000.0);
  }

  private static List<Range> upTo(LogTail tail, List<Range> ranges) {
    List<Range> extended = new ArrayList<>(ranges);
    if (!ranges.isEmpty() && Iterables.getLast(ranges).to().isBefore(tail.at())) {
      Range last = extended.remove(ranges.size() - 1);
      extended.add(new Range(last.firstRevision(), tail.revision(), last.from(), tail.at()));
    }
    return extended;
  }

  void close() {
    repository.ifPresent(Repository::close);
  }
}
