package io.lodestone.inspect;

import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.inspect.InspectionFinding.Kind;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The inspections of a running cluster that need no repository: health, alarms and, if asked for,
 * consistency. Every failure becomes a finding, and a run always ends. Immutable.
 */
public final class ClusterInspections {
  /** The limit for an inspection that a person has asked for: a halt of about half a second. */
  public static final long MAX_HASH_BYTES = 256L << 20;

  private final long quotaBytes;
  private final OptionalLong maxHashBytes;
  private final Optional<KeyRange> readable;

  private ClusterInspections(
      long quotaBytes, OptionalLong maxHashBytes, Optional<KeyRange> readable) {
    this.quotaBytes = quotaBytes;
    this.maxHashBytes = maxHashBytes;
    this.readable = readable;
  }

  /**
   * Health and alarms, which cost the cluster a few reads.
   *
   * @param quotaBytes the members' {@code --quota-backend-bytes}
   */
  public static ClusterInspections healthAndAlarms(long quotaBytes) {
    return new ClusterInspections(quotaBytes, OptionalLong.empty(), Optional.empty());
  }

  /**
   * Also consistency, unless a member has more than {@code maxHashBytes} in use. Downloads no
   * snapshots, so that it fits into the heap of a backup agent.
   */
  public static ClusterInspections withConsistency(long quotaBytes, long maxHashBytes) {
    return new ClusterInspections(quotaBytes, OptionalLong.of(maxHashBytes), Optional.empty());
  }

  /**
   * Health and alarms for a user who may read nothing but {@code readable}. Whatever the cluster
   * denies to this user is left out.
   */
  public static ClusterInspections restrictedTo(KeyRange readable, long quotaBytes) {
    return new ClusterInspections(quotaBytes, OptionalLong.empty(), Optional.of(readable));
  }

  /** Runs the inspections on a connection of their own. */
  public InspectionRun run(ClientOptions options, Clock clock) throws InterruptedException {
    try (EtcdConnection connection = EtcdConnection.open(options)) {
      InspectionRunner runner = begin(connection);
      if (maxHashBytes.isPresent()) {
        runner.run(new ConsistencyInspection(options, maxHashBytes.getAsLong()));
      }
      InspectionRun run = runner.result(clock.instant());
      return readable.isPresent() ? withoutDenied(run) : run;
    } catch (LodestoneException e) {
      InspectionFinding unusable = InspectionFinding.unseen("cluster", e);
      return new InspectionRun(
          clock.instant(), List.of(new InspectionRun.Entry("health", unusable)));
    }
  }

  private InspectionRunner begin(EtcdConnection connection) throws InterruptedException {
    InspectionRunner runner = new InspectionRunner();
    runner.run(new HealthInspection(connection, readable));
    runner.run(new AlarmInspection(connection, quotaBytes));
    return runner;
  }

  /** Health has its own rule: it must report a user who may not even read their keys. */
  private static InspectionRun withoutDenied(InspectionRun run) {
    return new InspectionRun(
        run.at(),
        run.entries().stream()
            .filter(
                entry ->
                    entry.inspection().equals("health")
                        || entry.finding().kind() != Kind.PERMISSION_DENIED)
            .toList());
  }
}
