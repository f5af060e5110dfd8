package io.lodestone.operator.cluster;

import io.lodestone.backup.config.Schedule;
import io.lodestone.client.ClientOptions;
import io.lodestone.inspect.ClusterInspections;
import io.lodestone.inspect.InspectionFinding.Verdict;
import io.lodestone.inspect.InspectionRun;
import io.lodestone.operator.crd.EtcdClusterSpec;
import io.lodestone.operator.crd.EtcdClusterStatus.LastInspection;
import io.lodestone.operator.crd.ResourceStatus;
import io.lodestone.settings.Sizes;
import io.lodestone.settings.Zones;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The inspections of one cluster, and when they are due. Immutable. */
record ScheduledInspection(Schedule schedule, boolean consistency, long quotaBytes) {
  /** Empty if inspections are switched off. Fails with a hint if the spec has a mistake. */
  static Optional<ScheduledInspection> of(EtcdClusterSpec.Inspections spec) {
    return spec.schedule().strip().equalsIgnoreCase("never")
        ? Optional.empty()
        : Optional.of(
            new ScheduledInspection(
                Schedule.of(spec.schedule(), Zones.required(spec.timeZone())),
                spec.consistency(),
                Sizes.positive(spec.quota())));
  }

  boolean isDueAfter(LastInspection last) {
    return schedule.next(Instant.parse(last.time()), 1).stream()
        .anyMatch(next -> next.toInstant().isBefore(Instant.now()));
  }

  LastInspection run(ClientOptions options) throws InterruptedException {
    ClusterInspections inspections =
        consistency
            ? ClusterInspections.withConsistency(quotaBytes, ClusterInspections.MAX_HASH_BYTES)
            : ClusterInspections.healthAndAlarms(quotaBytes);
    InspectionRun run = inspections.run(options, Clock.systemUTC());
    return new LastInspection(
        ResourceStatus.time(run.at()), texts(run, Verdict.PROBLEM), texts(run, Verdict.WARNING));
  }

  private static List<String> texts(InspectionRun run, Verdict verdict) {
    return run.entries().stream()
        .map(InspectionRun.Entry::finding)
        .filter(one -> one.verdict() == verdict)
        .map(one -> one.subject() + ": " + one.seen() + "; " + one.hint())
        .toList();
  }
}
