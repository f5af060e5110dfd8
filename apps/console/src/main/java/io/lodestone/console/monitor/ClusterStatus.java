package io.lodestone.console.monitor;

import io.lodestone.api.ClusterId;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.console.monitor.MemberHealth.MemberState;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The result of the last poll of a cluster. Immutable.
 *
 * @param members empty before the first poll has ended
 * @param lastSeen the last poll that any member has answered
 */
public record ClusterStatus(
    List<MemberHealth> members,
    Optional<Sighting> lastSeen,
    Optional<Double> writesPerSecond,
    List<ReplicaHealth> replicas,
    Optional<MigrationOverview> migration) {
  static final ClusterStatus UNKNOWN =
      new ClusterStatus(List.of(), Optional.empty(), Optional.empty(), List.of(), Optional.empty());

  public ClusterStatus {
    members = List.copyOf(members);
    replicas = List.copyOf(replicas);
  }

  /** The newest revision that a cluster had at some time. */
  public record Sighting(ClusterId clusterId, long revision, Instant at) {
    boolean continues(Sighting earlier) {
      return clusterId.equals(earlier.clusterId) && revision >= earlier.revision;
    }
  }

  /** The last revision that was seen; 0 if none was. */
  public long revision() {
    return lastSeen.map(Sighting::revision).orElse(0L);
  }

  public List<MemberHealth> answering() {
    return members.stream().filter(MemberHealth::answers).toList();
  }

  public boolean isDown() {
    return !members.isEmpty() && answering().isEmpty();
  }

  public Optional<MemberHealth> leader() {
    return members.stream().filter(member -> member.state() == MemberState.LEADER).findFirst();
  }

  /** Whether a member knows a leader, which need not be among the endpoints. */
  public boolean hasLeader() {
    return answering().stream().anyMatch(member -> member.state() != MemberState.NO_LEADER);
  }

  public List<String> alarms() {
    return members.stream()
        .flatMap(member -> member.alarms().stream())
        .distinct()
        .sorted()
        .toList();
  }

  /** Whether the cluster's migration has stopped its writes. */
  public boolean isFenced() {
    return migration.filter(MigrationOverview::fenced).isPresent();
  }

  /** The alarms without the one by which a migration stops writes. */
  List<String> alarmsExceptFence() {
    return alarms().stream()
        .filter(alarm -> !(isFenced() && alarm.equals(AlarmType.CORRUPT.name())))
        .toList();
  }

  ClusterStatus withMigration(MigrationOverview overview) {
    return new ClusterStatus(members, lastSeen, writesPerSecond, replicas, Optional.of(overview));
  }

  /** The member that is nearest to its quota. */
  public Optional<MemberHealth> fullest() {
    return answering().stream()
        .filter(member -> member.state() != MemberState.RESTRICTED)
        .max(
            Comparator.comparingDouble(
                member -> (double) member.sizeBytes() / member.quotaBytes()));
  }
}
