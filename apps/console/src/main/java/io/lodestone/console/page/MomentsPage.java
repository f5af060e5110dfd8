package io.lodestone.console.page;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.console.deletions.DeletionList;
import io.lodestone.console.deletions.RecentDeletion;
import io.lodestone.console.deletions.RecentDeletions;
import io.lodestone.console.keys.KeyReader;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.text.Formats;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.LogTail;
import io.lodestone.repository.Mark;
import io.lodestone.repository.RepositoryDescription;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The moments of a backup that someone may want back, the newest first. They are the slider's
 * ticks.
 *
 * @param complete false if another request may find more deletions
 * @param massDeletions those that "the last mass deletion" of the whole cluster means, the newest
 *     first
 * @param deletions the newest and the largest of those among the moments
 */
public record MomentsPage(
    List<Notable> moments, boolean complete, List<Incident> massDeletions, DeletionList deletions) {
  private static final int MOST_MARKS = 20;
  private static final int MOST_MASS_DELETIONS = 5;
  private static final int MOST_DELETIONS = 10;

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
    Optional<LogTail> tail = cluster.repository().tail(lineage);
    if (timeline.isEmpty() || tail.isEmpty()) {
      return new MomentsPage(List.of(), true, List.of(), DeletionList.NONE);
    }
    RecentDeletions recent = request.services().deletions();
    DeletionList found = recent.of(cluster, lineage, tail.get());
    List<Notable> moments =
        new ArrayList<>(found.items().stream().map(MomentsPage::before).toList());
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
    RecentDeletions.MassDeletions mass = recent.massDeletions(cluster, lineage, tail.get());
    return new MomentsPage(
        moments,
        found.complete() && mass.complete(),
        Lists.reverse(mass.found()).stream()
            .filter(one -> covers(restorable, one.revision()))
            .limit(MOST_MASS_DELETIONS)
            .map(one -> new Incident(one.revision(), one.at(), one.description()))
            .toList(),
        found.notable(MOST_DELETIONS));
  }

  private static boolean covers(List<RepositoryDescription.Range> ranges, long revision) {
    return ranges.stream()
        .anyMatch(range -> range.firstRevision() <= revision && revision <= range.lastRevision());
  }

  private static Notable before(RecentDeletion deletion) {
    String where = deletion.path().isEmpty() ? "" : " in " + Formats.key(deletion.path());
    return new Notable(
        Kind.DELETION,
        deletion.revision(),
        deletion.at(),
        deletion.keys(),
        deletion.path(),
        deletion.objects() || deletion.keys() == 1
            ? deletion.text() + " deleted"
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
}
