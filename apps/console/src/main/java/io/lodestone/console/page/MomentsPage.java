package io.lodestone.console.page;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.console.keys.Deletion;
import io.lodestone.console.keys.DeletionIndex;
import io.lodestone.console.keys.KeyReader;
import io.lodestone.console.keys.KubernetesKeys;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.text.Formats;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Mark;
import io.lodestone.repository.RepositoryDescription;
import io.lodestone.repository.deletions.DeletionIncident;
import io.lodestone.repository.deletions.DeletionReports;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The moments of a backup that someone may want back, the newest first. They are the slider's
 * ticks.
 *
 * @param complete false if another request may find older deletions
 * @param massDeletions those that the agent reports and "the last mass deletion" means, the newest
 *     first
 */
public record MomentsPage(
    List<Notable> moments,
    boolean complete,
    @JsonIgnore Predicate<ByteString> ofKubernetes,
    List<Incident> massDeletions) {
  private static final int MOST_MARKS = 20;
  private static final int MOST_SUGGESTED = 5;

  public MomentsPage(List<Notable> moments, boolean complete, Predicate<ByteString> ofKubernetes) {
    this(moments, complete, ofKubernetes, List.of());
  }

  /** A mass deletion, with the last revision before it. */
  public record Incident(long revision, Instant at, String text) {}

  /** Why a moment is offered. */
  public enum Kind {
    DELETION,
    MARK
  }

  /**
   * One moment.
   *
   * @param revision the marked revision, or the last one before the deletion
   * @param keys how many were deleted; 0 for a mark
   * @param path the deleted key, or the folder of the deleted keys
   */
  public record Notable(
      Kind kind, long revision, Instant at, long keys, ByteString path, String text) {}

  public static MomentsPage load(ConsoleRequest request) throws IOException {
    Cluster cluster = request.cluster();
    Lineage lineage = cluster.lineage(request.parameters());
    KeyReader keys = request.services().keys();
    List<RepositoryDescription.Range> restorable = cluster.repository().restorable(lineage);
    Optional<Timeline> timeline = Timeline.of(restorable);
    if (timeline.isEmpty()) {
      return new MomentsPage(List.of(), true, key -> false);
    }
    DeletionIndex.Found found = keys.deletions(cluster, lineage);
    List<Notable> moments =
        new ArrayList<>(found.deletions().stream().map(MomentsPage::before).toList());
    KeyRange all = KeyRange.prefix(cluster.config().rootPrefix());
    for (Mark mark :
        cluster.repository().marks(lineage).stream()
            .sorted(Comparator.comparingLong(Mark::revision).reversed())
            .limit(MOST_MARKS)
            .toList()) {
      moments.add(
          of(
              mark,
              keys.timeOf(cluster, lineage, all, mark.revision())
                  .orElse(timeline.get().timeOf(mark.revision()))));
    }
    moments.removeIf(moment -> !covers(restorable, moment.revision));
    moments.sort(Comparator.comparingLong(Notable::revision).reversed());
    Optional<List<DeletionIncident>> searched = keys.massDeletions(cluster, lineage);
    // A report may be newer than the last search.
    Map<Long, DeletionIncident> mass = new TreeMap<>(Comparator.reverseOrder());
    Stream.concat(
            new DeletionReports(cluster.repository(), lineage).list().stream(),
            searched.orElse(List.of()).stream())
        .filter(one -> covers(restorable, one.revision()))
        .forEach(one -> mass.put(one.revision(), one));
    return new MomentsPage(
        moments,
        found.complete() && searched.isPresent(),
        KubernetesKeys.of(cluster),
        mass.values().stream()
            .limit(MOST_SUGGESTED)
            .map(one -> new Incident(one.revision(), one.at(), one.description()))
            .toList());
  }

  private static boolean covers(List<RepositoryDescription.Range> ranges, long revision) {
    return ranges.stream()
        .anyMatch(range -> range.firstRevision() <= revision && revision <= range.lastRevision());
  }

  private static Notable before(Deletion deletion) {
    String where = deletion.path().isEmpty() ? "" : " in " + Formats.key(deletion.path());
    return new Notable(
        Kind.DELETION,
        deletion.revision() - 1,
        deletion.at(),
        deletion.keys(),
        deletion.path(),
        deletion.keys() == 1
            ? Formats.key(deletion.path()) + " deleted"
            : Formats.count(deletion.keys(), "key") + " deleted" + where);
  }

  private static Notable of(Mark mark, Instant at) {
    return new Notable(
        Kind.MARK,
        mark.revision(),
        at,
        0,
        ByteString.EMPTY,
        (mark.until().isPresent()
                ? "Marked before a mass deletion, at revision "
                : "Marked revision ")
            + Formats.number(mark.revision()));
  }

  /** The largest deletions, the newest first. */
  public List<Notable> suggested() {
    return moments.stream()
        .filter(moment -> moment.kind == Kind.DELETION)
        .sorted(Comparator.comparingLong(Notable::keys).reversed())
        .limit(MOST_SUGGESTED)
        .sorted(Comparator.comparingLong(Notable::revision).reversed())
        .toList();
  }
}
