package io.lodestone.restore.gardener;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.restore.gardener.DeltaEvents.Event;
import io.lodestone.restore.remedy.RestoreRemedy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Finds the newest revision that etcd-backup-restore had received at a given time, by its own
 * clock.
 *
 * <p>A backup consists of {@code Full} objects (snapshots) and {@code Incr} objects (the events
 * after them). The name of each object contains a time, in whole seconds. A {@code Full} was
 * complete at that time. Changes that were made while the snapshot was taken have later times. An
 * {@code Incr} has all events that were received between the previous object and the time in its
 * own name, each with the time at which it was received.
 *
 * <p>Events between the last {@code Incr} and the next {@code Full} are only in the {@code Full},
 * without times. So the revision is unknown in that period, unless the {@code Full} has nothing
 * new. It is also unknown after the last object.
 *
 * <p>Example: there is a {@code Full} of revision 10 at 12:00:00, an {@code Incr} at 12:05:00 with
 * the revisions 11 (received at 12:01:00.5) and 12 (received at 12:04:10), and a {@code Full} of
 * revision 15 at 12:07:00. The revision was 10 at 12:01:00, 11 at 12:04:00, and 12 from 12:04:10 to
 * 12:05:00. At 12:06:00 it is unknown, because the revisions 13 to 15 have no times. If the second
 * {@code Full} had revision 12, the revision at 12:06:00 would be 12. Confined to one thread.
 */
final class GardenerClock {
  private final ObjectStore store;
  private final Path spoolDirectory;
  private final List<GardenerObject> objects;

  /**
   * @param objects of the chain, in the order of their last revisions
   */
  GardenerClock(ObjectStore store, Path spoolDirectory, List<GardenerObject> objects) {
    this.store = store;
    this.spoolDirectory = spoolDirectory;
    this.objects = objects;
  }

  /**
   * The last main revision that was received completely at {@code time}; fails if that is unknown.
   */
  long revisionAt(Instant time) throws IOException {
    GardenerObject full = newestSnapshot(time);
    long known = full.lastRevision();
    Instant knownAt = full.created();
    if (knownAt.equals(time)) {
      return known;
    }
    for (GardenerObject next : objects.subList(objects.indexOf(full) + 1, objects.size())) {
      if (!next.full() && next.lastRevision() <= known) {
        continue;
      }
      if (next.full() || next.firstRevision() > known + 1) {
        if (next.lastRevision() == known && !next.created().isBefore(time)) {
          return known;
        }
        throw unknown(time, known, knownAt, Optional.of(next));
      }
      OptionalLong behind = firstAfter(time, next, known);
      if (behind.isPresent()) {
        return behind.getAsLong() - 1;
      }
      known = next.lastRevision();
      knownAt = next.created();
      if (!knownAt.isBefore(time)) {
        return known;
      }
    }
    throw unknown(time, known, knownAt, Optional.empty());
  }

  private GardenerObject newestSnapshot(Instant time) {
    List<GardenerObject> fulls = objects.stream().filter(GardenerObject::full).toList();
    return fulls.stream()
        .filter(full -> !full.created().isAfter(time))
        .reduce((older, newer) -> newer)
        .orElseThrow(
            () ->
                new LodestoneException(
                    "nothing is known about " + time + " in the chain at " + store.location(),
                    fulls.stream()
                        .map(GardenerObject::created)
                        .min(Comparator.naturalOrder())
                        .map(first -> "choose a time from " + first + " on")
                        .orElse("it has no snapshot")));
  }

  /** The first revision in {@code object} that was received after {@code time}. */
  private OptionalLong firstAfter(Instant time, GardenerObject object, long known)
      throws IOException {
    if (object.created().plusSeconds(1).isBefore(time)) {
      return OptionalLong.empty();
    }
    try (DeltaEvents events = DeltaEvents.open(UnpackedObject.of(store, object, spoolDirectory))) {
      for (Optional<Event> event = events.next(); event.isPresent(); event = events.next()) {
        long revision = event.get().keyValue().getModRevision();
        if (revision > known && event.get().at().isAfter(time)) {
          return OptionalLong.of(revision);
        }
      }
      return OptionalLong.empty();
    }
  }

  private static LodestoneException unknown(
      Instant time, long known, Instant knownAt, Optional<GardenerObject> next) {
    return new LodestoneException(
            "the chain has no timestamps between "
                + knownAt
                + ", when it was at revision "
                + known
                + ", and "
                + next.map(GardenerObject::created).map(Instant::toString).orElse("now")
                + ", so its revision at "
                + time
                + " is unknown",
            "choose the time "
                + knownAt
                + ", revision "
                + known
                + next.map(object -> ", revision " + object.lastRevision()).orElse("")
                + ", or omit the point for the newest")
        .remediedBy(RestoreRemedy.CHOOSE_POINT);
  }
}
