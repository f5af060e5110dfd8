package io.lodestone.console.page;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.console.deletions.DeletionList;
import io.lodestone.console.deletions.RecentDeletion;
import io.lodestone.console.deletions.RecentDeletions;
import io.lodestone.console.keys.CaptureTime;
import io.lodestone.console.keys.KeyReader;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.text.Formats;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.deletions.DeletionIncident;
import io.lodestone.repository.describe.RepositoryDescription;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.point.LogTail;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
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
 * @param moreMassDeletions whether older ones are left out
 * @param deletions the newest and the largest of those among the moments; with the parameter {@code
 *     all}, all of them
 */
public record MomentsPage(
    List<Notable> moments,
    boolean complete,
    List<Incident> massDeletions,
    @JsonIgnore boolean moreMassDeletions,
    DeletionList deletions) {
  private static final int MOST_MARKS = 20;
  private static final int MOST_MASS_DELETIONS = 5;
  private static final int MOST_DELETIONS = 10;

  /**
   * A mass deletion, with the last revision before it.
   *
   * @param capturedLate whether the agent was away, so that it may have begun before {@code at}
   */
  public record Incident(long revision, Instant at, boolean capturedLate, String text) {}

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
    List<RepositoryDescription.Range> restorable = Moment.restorable(cluster, lineage);
    Optional<Timeline> timeline = Timeline.of(restorable);
    Optional<LogTail> tail = LogTail.read(cluster.repository().log(lineage));
    if (timeline.isEmpty() || tail.isEmpty()) {
      return new MomentsPage(List.of(), true, List.of(), false, DeletionList.NONE);
    }
    RecentDeletions recent = request.services().deletions();
    DeletionList found = recent.of(cluster, lineage, tail.get());
    List<Notable> moments =
        new ArrayList<>(found.items().stream().map(MomentsPage::before).toList());
    KeyRange all = KeyRange.prefix(cluster.config().rootPrefix());
    for (Mark mark :
        new Marks(cluster.repository().log(lineage))
            .list().stream()
                .sorted(Comparator.comparingLong(Mark::revision).reversed())
                .limit(MOST_MARKS)
                .toList()) {
      moments.add(
          of(
              mark,
              keys.timeOf(cluster, lineage, all, mark.revision())
                  .map(CaptureTime::at)
                  .orElse(timeline.get().timeOf(mark.revision()))));
    }
    moments.removeIf(moment -> !covers(restorable, moment.revision));
    moments.sort(Comparator.comparingLong(Notable::revision).reversed());
    RecentDeletions.MassDeletions mass = recent.massDeletions(cluster, lineage, tail.get());
    List<DeletionIncident> offered =
        Lists.reverse(mass.found()).stream()
            .filter(one -> covers(restorable, one.revision()))
            .toList();
    List<Incident> incidents = new ArrayList<>();
    for (DeletionIncident one : Iterables.limit(offered, MOST_MASS_DELETIONS)) {
      // An earlier time comes from the cluster's own clock.
      boolean late =
          keys.timeOf(cluster, lineage, all, one.revision() + 1)
              .filter(
                  captured ->
                      captured.late()
                          && !one.at().isBefore(captured.at().truncatedTo(ChronoUnit.MILLIS)))
              .isPresent();
      incidents.add(new Incident(one.revision(), one.at(), late, one.description()));
    }
    return new MomentsPage(
        moments,
        found.complete() && mass.complete(),
        incidents,
        offered.size() > incidents.size(),
        request.parameters().flag("all") ? found : found.notable(MOST_DELETIONS));
  }

  static boolean covers(List<RepositoryDescription.Range> ranges, long revision) {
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
        (deletion.objects() || deletion.keys() == 1
                ? deletion.text() + " deleted"
                : Formats.count(deletion.keys(), "key") + " deleted" + where)
            + (deletion.capturedLate() ? ", at this time or earlier" : ""));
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
