package io.lodestone.backup.status;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.drill.RecoveryReadiness;
import io.lodestone.restore.settings.AgentSettings;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * A backup's {@link RecoveryReadiness}, together with the age of its kept files. Immutable.
 *
 * @param programs those that a bare machine needs first
 * @param missing what a recovery would lack
 */
@NullMarked
public record RecoveryStatus(
    RecoveryReadiness.State state, List<String> programs, List<BackupStatus.Remark> missing) {
  private static final Duration LONGEST_UNCHECKED = Duration.ofDays(2);

  /** Reads only the members and the kept files, so it is quicker than a {@link BackupStatus}. */
  public static RecoveryStatus of(
      AgentSettings.Cluster cluster, Map<String, String> variables, Clock clock)
      throws IOException {
    try (ObjectStore store = ClusterValues.repository(cluster, variables).open()) {
      Repository repository = BackupStatus.open(store, cluster, variables);
      Lineage lineage = BackupStatus.lineageOf(cluster, variables, repository, clock);
      return of(
          repository.fileSets(),
          MemberWarnings.read(new RepositorySource(repository, lineage).notes()).voters(),
          clock.instant(),
          clock.instant());
    }
  }

  /**
   * @param newestPoint the files' age counts up to it, since a stopped backup has its own alarm
   */
  static RecoveryStatus of(
      FileSets sets, List<MemberList.Entry> voters, Instant newestPoint, Instant now)
      throws IOException {
    RecordedMembers members = new RecordedMembers(voters, !voters.isEmpty());
    RecoveryReadiness readiness;
    try {
      readiness = RecoveryReadiness.of(sets, members, now);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while checking the kept files", e);
    }
    List<BackupStatus.Remark> missing = new ArrayList<>();
    readiness
        .gaps()
        .forEach(
            gap -> missing.add(new BackupStatus.Remark(gap.text(), gap.hint(), gap.remedies())));
    for (MemberSpec voter : members.namedVoters()) {
      try {
        staleFiles(sets, voter, readiness.hostsOf(voter), newestPoint.minus(LONGEST_UNCHECKED))
            .ifPresent(missing::add);
      } catch (LodestoneException e) {
        missing.add(
            new BackupStatus.Remark(
                "the age of the kept files is unknown: " + e.getMessage(), e.hint(), e.remedies()));
      }
    }
    return new RecoveryStatus(
        missing.isEmpty() ? readiness.state() : RecoveryReadiness.State.INCOMPLETE,
        readiness.programs(),
        List.copyOf(missing));
  }

  /** A replaced machine's files still match its member, so one current machine is enough. */
  private static Optional<BackupStatus.Remark> staleFiles(
      FileSets sets, MemberSpec voter, List<String> hosts, Instant oldestAllowed)
      throws IOException {
    NavigableMap<Instant, String> checks = new TreeMap<>();
    for (String host : hosts) {
      Optional<Instant> stale = sets.lastCheck(host).filter(oldestAllowed::isAfter);
      if (stale.isEmpty()
          || !sets.at(host, Instant.MAX).orElseThrow().at().isBefore(oldestAllowed)) {
        return Optional.empty();
      }
      checks.put(stale.get(), host);
    }
    return Optional.ofNullable(checks.lastEntry())
        .map(
            check ->
                new BackupStatus.Remark(
                    "the certificates and settings of member "
                        + voter.name()
                        + " have not been backed up since "
                        + Quantities.time(check.getKey()),
                    "check that the agent on "
                        + check.getValue()
                        + " runs with keep-files, and read its log",
                    List.of()));
  }
}
