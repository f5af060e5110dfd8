package io.lodestone.restore.recover;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.LineageChoiceException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Knows which cluster was put into service when, and what was backed up of each, and compares the
 * repository's answers with that. Confined to its simulation.
 */
public final class BackupTruth {
  /** A state that the agent has stored. */
  public record Backup(Lineage lineage, long revision, Instant at) {}

  /** The last backup of a cluster, and the cluster's place in the order of service then. */
  private record Newest(Backup backup, int rank) {}

  private final SimulatedWorld world;
  private final Map<ModelCluster, Integer> ranks = new LinkedHashMap<>();
  private final Map<ModelCluster, Newest> newest = new LinkedHashMap<>();
  private final Map<ModelCluster, List<MemberList.Entry>> backedUpMembers = new HashMap<>();
  private final Map<Lineage, Backup> ends = new TreeMap<>();

  /** The backups that were of the cluster in use when they were made. */
  private final List<Backup> timeline = new ArrayList<>();

  /** For each cluster that was made from a backup, its lineage. */
  private final Map<Long, Lineage> sources = new HashMap<>();

  private int successions;
  private long checkedVersion;

  /** Why the repository may be unable to tell which lineage is in use. */
  private Optional<String> doubt = Optional.empty();

  private boolean timesAreWrong;
  private boolean hasExpired;

  BackupTruth(SimulatedWorld world) {
    this.world = world;
  }

  /** Notes that a person wants this cluster in the place of all others. */
  public void putIntoService(ModelCluster cluster) {
    ranks.put(cluster, ++successions);
  }

  void madeFrom(long clusterId, Lineage source) {
    sources.put(clusterId, source);
  }

  boolean isBackedUp(ModelCluster cluster) {
    return newest.containsKey(cluster);
  }

  /** Whether no other cluster has been put into service after this one. */
  boolean isLatest(ModelCluster cluster) {
    return ranks.getOrDefault(cluster, 0) == successions;
  }

  /** Whether the last backup is of this cluster, and lists its present members. */
  boolean knowsMembersOf(ModelCluster cluster) {
    return doubt.isEmpty()
        && current().equals(newest.get(cluster))
        && cluster.memberList().equals(backedUpMembers.get(cluster));
  }

  Backup newestBackup() {
    return current().backup();
  }

  /** Returns the cluster that clients use, if it runs. */
  public ModelCluster inService() {
    return ranks.entrySet().stream()
        .filter(rank -> rank.getKey().hasServed)
        .max(Map.Entry.comparingByValue())
        .orElseThrow()
        .getKey();
  }

  List<Backup> timeline() {
    return timeline;
  }

  void allowDoubt(String cause) {
    doubt = Optional.of(cause);
  }

  void clockWentWrong() {
    timesAreWrong = true;
  }

  /** Nothing records an empty start, so only the agent's clock puts it in order. */
  void startedEmpty() {
    if (timesAreWrong) {
      allowDoubt("a cluster started empty after the agent's clock was wrong");
    }
  }

  void expired() {
    hasExpired = true;
  }

  /** Notes what a session of the agent has stored of a cluster, also if it was killed. */
  void noteBackup(ModelCluster cluster, boolean ended) throws IOException {
    if (ended) {
      backedUpMembers.put(cluster, cluster.memberList());
    }
    if (noteStored(cluster)
        && !cluster.fenced
        && (current().rank() != ranks.getOrDefault(cluster, 0) || !cluster.equals(inService()))) {
      allowDoubt("a replaced cluster was backed up");
    }
  }

  /** Notes where a cluster's log ends, and returns whether that has changed. */
  @CanIgnoreReturnValue
  boolean noteStored(ModelCluster cluster) throws IOException {
    Repository repository = Repository.open(world.bucket);
    Optional<Lineage> lineage = repository.newest(cluster.id);
    Optional<LogTail> tail =
        lineage.isPresent() ? LogTail.read(repository.log(lineage.get())) : Optional.empty();
    if (tail.isEmpty()) {
      return false;
    }
    Backup backup = new Backup(lineage.get(), tail.get().revision(), tail.get().at());
    if (backup.equals(ends.put(backup.lineage(), backup))) {
      return false;
    }
    int rank = ranks.getOrDefault(cluster, 0);
    newest.put(cluster, new Newest(backup, rank));
    // Readers pass over a cluster that came back empty and was never used.
    if (current().rank() == rank && backup.revision() > 1) {
      timeline.add(backup);
    }
    return true;
  }

  private Newest current() {
    return newest.values().stream().max(Comparator.comparing(Newest::rank)).orElseThrow();
  }

  /**
   * Checks "newest", one time, and what status and retention see, unless the bucket is as it was.
   */
  void checkIfChanged(Optional<ConfiguredCluster> settings) throws IOException {
    if (checkedVersion == world.bucketVersion) {
      return;
    }
    checkedVersion = world.bucketVersion;
    Repository repository = reader(settings);
    LineageResolver resolver = resolver(repository);
    Backup expected = current().backup();
    try {
      requireSame("the newest state", expected, resolver.toRead(RecoveryTarget.NEWEST));
      if (doubt.isEmpty()) {
        checkEarlierLineages(repository, expected.lineage());
      } else {
        world.excused.add("all lineages are seen (not checked): " + doubt.get());
      }
    } catch (LineageChoiceException e) {
      requireDoubt(e);
      requireConflictReported(repository, resolver);
    }
    if (timesAreWrong) {
      world.excused.add("a time gives its state (not checked): the agent's clock was wrong");
    } else {
      checkTime(resolver, timeline.get(world.simulation.random().nextInt(timeline.size())));
    }
  }

  private Repository reader(Optional<ConfiguredCluster> settings) throws IOException {
    return Repository.open(world.bucket).forCluster(settings).warningTo(text -> {});
  }

  /** A reader's clock is taken to be ahead of every wrong one. */
  private LineageResolver resolver(Repository repository) {
    return new LineageResolver(
        repository, Clock.fixed(world.simulation.now().plus(Duration.ofDays(1)), ZoneOffset.UTC));
  }

  /** Checks that the finding and "before the last loss" both lead to the data that were lost. */
  void checkLossOf(Backup lost, Optional<ConfiguredCluster> settings) throws IOException {
    require(reportsLossOf(lost), "no finding advises the lost lineage " + lost.lineage());
    try {
      requireSame(
          "the state before the loss",
          lost,
          resolver(reader(settings))
              .toRead(RecoveryTarget.beforeLast(RecoveryTarget.Incident.LOSS)));
    } catch (LineageChoiceException e) {
      requireDoubt(e);
    }
  }

  void checkLossEnded(Backup restored) throws IOException {
    require(
        !reportsLossOf(restored), "the finding stays after the restore of " + restored.lineage());
  }

  private boolean reportsLossOf(Backup lost) throws IOException {
    return BackupVerdict.read(Repository.open(world.bucket), newestBackup().lineage())
        .findings()
        .stream()
        .filter(finding -> finding.kind() == BackupVerdict.Kind.DATA_LOST)
        .anyMatch(finding -> finding.hint().contains("lineage " + lost.lineage()));
  }

  private static void requireConflictReported(Repository repository, LineageResolver resolver)
      throws IOException {
    for (Lineage lineage : repository.lineages()) {
      if (resolver.conflictWith(lineage).isPresent()) {
        return;
      }
    }
    throw new AssertionError("no verdict says that a restore would be refused");
  }

  private void checkTime(LineageResolver resolver, Backup expected) throws IOException {
    try {
      requireSame(
          "the state at " + expected.at(),
          expected,
          resolver.toRead(RecoveryTarget.of(expected.at())));
    } catch (LineageChoiceException e) {
      requireDoubt(e);
    } catch (LodestoneException e) {
      require(hasExpired, "a time that was backed up is refused: " + e.getMessage());
      world.excused.add("a time gives its state: it may have expired");
    }
  }

  private void checkEarlierLineages(Repository repository, Lineage current) throws IOException {
    Set<Lineage> hidden = new TreeSet<>(ends.keySet());
    hidden.remove(current);
    new Successions(repository).before(current).forEach(hidden::remove);
    require(hidden.isEmpty(), "status and retention do not see " + hidden);
    Lineage source = sources.get(current.clusterId());
    Optional<String> recorded =
        new Origins(world.bucket, ContentCipher.NONE)
            .recorded(current)
            .flatMap(LineageOrigin::predecessor);
    require(
        source == null || recorded.stream().allMatch(source.toString()::equals),
        "the predecessor of " + current + " is " + recorded + ", but it was made from " + source);
  }

  private static void requireSame(String what, Backup expected, RepositorySource found)
      throws IOException {
    require(
        found.lineage().equals(expected.lineage()) && found.revision() == expected.revision(),
        what
            + " is revision "
            + found.revision()
            + " of "
            + found.lineage()
            + ", and not "
            + expected);
  }

  private void requireDoubt(LineageChoiceException refusal) {
    require(doubt.isPresent(), "a person has to choose without a cause: " + refusal.getMessage());
    world.excused.add("no person has to choose a lineage: " + doubt.get());
  }

  private static void require(boolean holds, String violation) {
    if (!holds) {
      throw new AssertionError(violation);
    }
  }
}
