package io.lodestone.migrate.metrics;

import io.lodestone.migrate.MigrationReport;
import io.lodestone.migrate.MigrationReport.PhaseTime;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.journal.Position;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Computes the metrics of a migration from the files in its directory. Their names begin with
 * {@code lodestone_migrate_}. They cover the whole migration, with all its runs. Immutable.
 */
final class MigrationMetrics implements MultiCollector {
  private static final String PREFIX = "lodestone_migrate_";
  private static final double MILLIS = 1e3;

  private final MigrationDirectory directory;
  private final Clock clock;

  MigrationMetrics(MigrationDirectory directory, Clock clock) {
    this.directory = directory;
    this.clock = clock;
  }

  @Override
  public MetricSnapshots collect() {
    MetricSnapshots.Builder metrics = MetricSnapshots.builder();
    try {
      List<JournalEntry> entries = directory.entriesIfBegun();
      MigrationState state = MigrationState.of(entries);
      addState(metrics, entries, state);
      if (directory.status().isPresent()) {
        addStatus(metrics, directory.status().get(), state);
      }
      gauge(
          metrics,
          "spool_bytes",
          "What has come from the source and waits on disk, a snapshot that is taken included.",
          directory.spoolBytes());
      gauge(
          metrics,
          "heap_bytes",
          "The process's heap in use, with what is not collected yet.",
          ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return metrics.build();
  }

  private void addState(
      MetricSnapshots.Builder metrics, List<JournalEntry> entries, MigrationState state) {
    MigrationReport report = MigrationReport.of(entries);
    GaugeSnapshot.Builder now =
        GaugeSnapshot.builder()
            .name(PREFIX + "phase")
            .help("1 for the phase that the migration is in, 0 for the others.");
    for (Phase phase : Phase.values()) {
      boolean is = state.phase().filter(entered -> entered == phase).isPresent();
      now.dataPoint(labelled(phase, is ? 1 : 0));
    }
    metrics.metricSnapshot(now.build());
    GaugeSnapshot.Builder seconds =
        GaugeSnapshot.builder()
            .name(PREFIX + "phase_seconds")
            .help("How long the migration has been in a phase, in all its runs.");
    phaseSeconds(entries, report).forEach((phase, sum) -> seconds.dataPoint(labelled(phase, sum)));
    metrics.metricSnapshot(seconds.build());
    gauge(
        metrics, "source_fenced", "1 where the source is kept from writes.", flag(state.fenced()));
    gauge(
        metrics,
        "proved",
        "1 once both sides were compared after the fence and are equal.",
        flag(
            report
                .proof()
                .filter(proof -> !proof.equals(MigrationReport.FAILED_PROOF))
                .isPresent()));
    gauge(
        metrics,
        "writers_waited_seconds",
        "From just before the fence until the destination is open, or until now.",
        writersWaited(entries, state, report));
    counter(
        metrics,
        "failures",
        "Runs that ended with a failure.",
        entries.stream().filter(entry -> entry.event() == Event.FAILED).count());
  }

  /** How long each phase took. The current one lasts until now. */
  private Map<Phase, Double> phaseSeconds(List<JournalEntry> entries, MigrationReport report) {
    Map<Phase, Double> seconds = new EnumMap<>(Phase.class);
    for (PhaseTime time : report.phases()) {
      seconds.merge(time.phase(), time.millis() / MILLIS, Double::sum);
    }
    boolean open = report.state().outcome().isEmpty() && report.lastFailure().isEmpty();
    if (open && report.state().phase().isPresent()) {
      Instant last = entries.get(entries.size() - 1).at();
      seconds.merge(report.state().phase().get(), secondsSince(last), Double::sum);
    }
    return seconds;
  }

  private double writersWaited(
      List<JournalEntry> entries, MigrationState state, MigrationReport report) {
    if (report.writersWaitedMillis().isPresent()) {
      return report.writersWaitedMillis().getAsLong() / MILLIS;
    }
    return state.fenced() ? secondsSince(Position.of(entries).writersStoppedAt()) : 0;
  }

  private double secondsSince(Instant then) {
    return Math.max(0, Duration.between(then, clock.instant()).toMillis()) / MILLIS;
  }

  /**
   * Adds the progress of the replication. After the cutover, nothing is replicated, so these
   * metrics are left out.
   */
  private static void addStatus(
      MetricSnapshots.Builder metrics, MigrationStatus status, MigrationState state) {
    if (state.opened()) {
      return;
    }
    gauge(metrics, "source_revision", "The source's revision.", status.sourceRevision());
    gauge(metrics, "destination_revision", "The last one replayed.", status.destinationRevision());
    gauge(metrics, "lag_revisions", "Revisions still to be replayed.", status.lagRevisions());
    gauge(
        metrics,
        "written_per_second",
        "Revisions of the source, over the last seconds.",
        status.writtenPerSecond());
    gauge(
        metrics,
        "replayed_per_second",
        "Revisions replayed, over the last seconds.",
        status.replayedPerSecond());
    gauge(
        metrics,
        "falling_behind",
        "1 if the source is written faster than the destination can replay.",
        flag(status.fallingBehind()));
    gauge(metrics, "leases", "Leases that are kept alive at the destination.", status.leases());
    gauge(
        metrics,
        "measured_timestamp_seconds",
        "When revisions and rates were measured, twice a second.",
        status.at().toEpochMilli() / MILLIS);
    state
        .seeded()
        .ifPresent(
            seeded ->
                counter(
                    metrics,
                    "replayed_revisions",
                    "Revisions replayed after the seed.",
                    Math.max(0, status.destinationRevision() - seeded)));
  }

  private static double flag(boolean is) {
    return is ? 1 : 0;
  }

  private static GaugeDataPointSnapshot labelled(Phase phase, double value) {
    return GaugeDataPointSnapshot.builder()
        .labels(Labels.of("phase", phase.name().toLowerCase(Locale.ROOT)))
        .value(value)
        .build();
  }

  private static void gauge(MetricSnapshots.Builder metrics, String name, String help, long value) {
    gauge(metrics, name, help, (double) value);
  }

  private static void gauge(
      MetricSnapshots.Builder metrics, String name, String help, double value) {
    metrics.metricSnapshot(
        GaugeSnapshot.builder()
            .name(PREFIX + name)
            .help(help)
            .dataPoint(GaugeDataPointSnapshot.builder().value(value).build())
            .build());
  }

  private static void counter(
      MetricSnapshots.Builder metrics, String name, String help, long value) {
    metrics.metricSnapshot(
        CounterSnapshot.builder()
            .name(PREFIX + name)
            .help(help)
            .dataPoint(CounterDataPointSnapshot.builder().value((double) value).build())
            .build());
  }
}
