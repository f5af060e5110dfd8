package io.lodestone.operator.cluster;

import io.lodestone.api.LodestoneException;
import io.lodestone.backup.SourceHashPolicy;
import io.lodestone.backup.config.Schedule;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.inspect.AlarmInspection;
import io.lodestone.inspect.ConsistencyInspection;
import io.lodestone.inspect.HealthInspection;
import io.lodestone.inspect.InspectionFinding;
import io.lodestone.inspect.InspectionFinding.Verdict;
import io.lodestone.operator.crd.EtcdClusterSpec;
import io.lodestone.operator.crd.EtcdClusterStatus.LastInspection;
import io.lodestone.operator.crd.ResourceStatus;
import io.lodestone.revisions.files.ScratchDirectory;
import io.lodestone.settings.Sizes;
import io.lodestone.settings.Zones;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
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

  LastInspection run(ClientOptions options, Path spoolDirectory) throws InterruptedException {
    List<InspectionFinding> findings = new ArrayList<>();
    try (EtcdConnection cluster = EtcdConnection.open(options);
        ScratchDirectory work = ScratchDirectory.create(spoolDirectory, "inspect")) {
      findings.addAll(new HealthInspection(cluster).inspect());
      findings.addAll(new AlarmInspection(cluster, quotaBytes).inspect());
      if (consistency) {
        findings.addAll(
            new ConsistencyInspection(options, work.path(), SourceHashPolicy.DEFAULT.maxBytes())
                .inspect());
      }
    } catch (LodestoneException | IOException e) {
      findings.add(InspectionFinding.unseen("cluster", e));
    }
    return new LastInspection(
        ResourceStatus.time(Instant.now()),
        texts(findings, Verdict.PROBLEM),
        texts(findings, Verdict.WARNING));
  }

  private static List<String> texts(List<InspectionFinding> findings, Verdict verdict) {
    return findings.stream()
        .filter(one -> one.verdict() == verdict)
        .map(one -> one.subject() + ": " + one.seen() + "; " + one.hint())
        .toList();
  }
}
