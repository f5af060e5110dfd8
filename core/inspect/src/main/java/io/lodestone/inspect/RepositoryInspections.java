package io.lodestone.inspect;

import io.lodestone.api.ClusterId;
import io.lodestone.api.StoreException;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.inspect.InspectionFinding.Verdict;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.owner.Ownership;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.state.SeenEntries;
import io.lodestone.repository.state.SeenEntry;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.VerdictLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the lineages of a cluster in a repository, and runs the inspections that read them.
 *
 * @param wanted some of {@link #NAMES}, at least one
 * @param memory what this machine has seen stored
 * @param clusterName the name in the settings, if they are used
 * @param revisions how many of the newest revisions {@code requests} analyzes
 * @param work a directory for temporary files
 */
@NullMarked
public record RepositoryInspections(
    List<String> wanted,
    VerdictLimits limits,
    SeenEntries memory,
    Optional<String> clusterName,
    long revisions,
    Path work) {
  public static final List<String> NAMES = List.of("backup", "requests", "keys");

  private static final Logger LOG = LoggerFactory.getLogger(RepositoryInspections.class);

  public RepositoryInspections {
    wanted = List.copyOf(wanted);
  }

  /** Adds the findings. A cluster without a backup is a problem of the first inspection. */
  public void run(Repository opened, EtcdConnection connection, InspectionRunner findings)
      throws IOException, InterruptedException {
    List<Lineage> newest = newestLineages(opened, connection);
    for (Lineage lineage : newest) {
      addBackup(findings, opened, lineage);
    }
    if (newest.isEmpty()) {
      String cluster = clusterId(connection).map(id -> "cluster " + id).orElse("cluster");
      findings.add(
          wanted.get(0),
          new InspectionFinding(
              Verdict.PROBLEM,
              cluster,
              "the repository has no backup of it",
              "run: lodestone backup run"));
    }
  }

  private void addBackup(InspectionRunner findings, Repository opened, Lineage lineage)
      throws IOException, InterruptedException {
    Optional<SeenEntry> seen = memory.find(opened.location(), clusterName, lineage);
    runIfWanted(findings, new BackupInspection(opened, lineage, seen, limits, Clock.systemUTC()));
    Optional<LogTail> end = LogTail.read(opened.log(lineage));
    if (end.isPresent()) {
      runIfWanted(
          findings,
          new WriteInspection(
              new RepositorySource(opened, lineage), end.get().revision(), revisions));
      runIfWanted(findings, new KeyspaceInspection(new BackupContents(opened, lineage, work)));
    }
  }

  private void runIfWanted(InspectionRunner findings, Inspection inspection)
      throws InterruptedException {
    if (wanted.contains(inspection.name())) {
      findings.run(inspection);
    }
  }

  /**
   * The newest lineage of the cluster; if no member returns its cluster id, those of all clusters.
   */
  private static List<Lineage> newestLineages(Repository opened, EtcdConnection connection)
      throws IOException {
    Optional<ClusterId> cluster = clusterId(connection);
    if (cluster.isPresent()) {
      ConfiguredCluster running = ConfiguredCluster.here(Optional.empty(), connection.endpoints());
      return new Ownership(opened, running, connection::range)
          .newest(cluster.get().value()).stream().toList();
    }
    Map<Long, Lineage> newest = new TreeMap<>();
    for (Lineage lineage : opened.lineages()) {
      newest.merge(lineage.clusterId(), lineage, BinaryOperator.maxBy(Comparator.naturalOrder()));
    }
    return List.copyOf(newest.values());
  }

  /** Every response has the cluster id, also from a member without a leader. */
  private static Optional<ClusterId> clusterId(EtcdConnection connection) {
    for (Endpoint member : connection.endpoints()) {
      try {
        return Optional.of(ClusterId.of(connection.status(member).getHeader()));
      } catch (StoreException e) {
        return Optional.of(connection.clusterId());
      } catch (UnavailableException e) {
        LOG.atDebug()
            .setCause(e)
            .log("a member did not return its cluster ID; trying the next one");
      }
    }
    return Optional.empty();
  }
}
