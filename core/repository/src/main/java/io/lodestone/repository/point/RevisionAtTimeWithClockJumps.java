package io.lodestone.repository.point;

import io.lodestone.repository.format.LogState;
import io.lodestone.repository.point.RecoveryPointIndex.Found;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the revision at a given time in a backup log whose recorded times are not in order, because
 * an agent's clock was wrong or was changed.
 *
 * <p>The search looks for two neighbouring entries with the given time between their recorded
 * times. The revision of the first one is the answer. But if a clock has jumped, several pairs may
 * fit. If other entries have times between the two times of a pair, the clock has probably jumped
 * between the entries of this pair. Such a pair is ignored if another pair fits without a jump. If
 * several revisions remain possible, the search fails.
 *
 * <p>Example: the log has revision 3 at 10:00 and still at 10:05, then revision 4 at a time in the
 * year 2020, then revision 5 at 10:07. At 10:02, the revision was 3. At 10:06, it was 3 or 4, so
 * the search fails. Immutable.
 */
final class RevisionAtTimeWithClockJumps {
  private final RecoveryPointIndex recoveryPoints;
  private final List<RecoverableRange> ranges;

  /** For each recorded time, the revision before it, and the revision from then on. */
  private final NavigableMap<Instant, Around> recorded = new TreeMap<>();

  private record Around(Optional<Long> before, long from) {}

  /**
   * @param now the present time; no later recorded time can be right
   */
  RevisionAtTimeWithClockJumps(RecoveryPointIndex recoveryPoints, Instant now) {
    this.recoveryPoints = recoveryPoints;
    this.ranges = recoveryPoints.recoverable();
    Optional<Long> before = Optional.empty();
    for (RecoverableRange range : ranges) {
      LogState begin = range.base().state();
      recorded.put(begin.at(), new Around(before, begin.revision()));
      before = Optional.of(range.end().revision());
      recorded.put(range.end().at(), new Around(before, range.end().revision()));
    }
    before.ifPresent(last -> recorded.put(now, new Around(Optional.of(last), last)));
  }

  /**
   * The revision at {@code time}; empty if nothing is known about that time. Fails if several
   * revisions are possible.
   */
  Optional<Long> revisionAt(Instant time) throws IOException {
    List<Found> places = places(time);
    List<Found> exact = places.stream().filter(place -> place.from().equals(time)).toList();
    List<Found> quiet = places.stream().filter(place -> isQuiet(place, places, time)).toList();
    if (exact.isEmpty() && quiet.isEmpty()) {
      return amongAll(places, time);
    }
    TreeSet<Long> possible = new TreeSet<>();
    (exact.isEmpty() ? quiet : exact).forEach(place -> possible.add(place.revision()));
    return only(possible, time);
  }

  /**
   * Finds the revision if the clock has jumped at each place. Revisions that were recorded within
   * such a jump are possible too.
   */
  private Optional<Long> amongAll(List<Found> places, Instant time) {
    TreeSet<Long> possible = new TreeSet<>();
    for (Found place : places) {
      possible.add(place.revision());
      Map.Entry<Instant, Around> earlier = between(place).floorEntry(time);
      Map.Entry<Instant, Around> later = between(place).higherEntry(time);
      if (earlier != null) {
        possible.add(earlier.getValue().from());
      } else if (later != null) {
        if (later.getValue().before().isEmpty()) {
          return Optional.empty();
        }
        possible.add(later.getValue().before().get());
      }
    }
    return only(possible, time);
  }

  private Optional<Long> only(NavigableSet<Long> possible, Instant time) {
    if (possible.size() > 1) {
      throw recoveryPoints.uncertain(time, possible.first(), possible.last());
    }
    return possible.stream().findFirst();
  }

  /**
   * The places in the log at which {@code time} lies between the recorded times of neighbouring
   * entries.
   */
  private List<Found> places(Instant time) throws IOException {
    List<Found> places = new ArrayList<>();
    for (int i = 0; i < ranges.size(); i++) {
      RecoverableRange range = ranges.get(i);
      LogState end = range.end();
      Optional<RecoverableRange> next = ranges.stream().skip(i + 1L).findFirst();
      Instant then = next.map(behind -> behind.base().state().at()).orElse(Instant.MAX);
      boolean begun = !range.base().state().at().isAfter(time);
      if (end.at().isAfter(time) && begun) {
        places.add(recoveryPoints.around(range, time));
      } else if (!end.at().isAfter(time)
          && (then.isAfter(time) || end.at().equals(time))
          && !RecoveryPointIndex.isSilent(range, next, time)) {
        places.add(new Found(end.revision(), end.at(), next.isPresent() ? then : time));
      }
    }
    return places;
  }

  /** Whether nothing else was recorded between the times around a place. */
  private boolean isQuiet(Found place, List<Found> places, Instant time) {
    return between(place).isEmpty()
        && places.stream()
            .flatMap(other -> Stream.of(other.from(), other.to()))
            .filter(at -> !at.equals(time))
            .noneMatch(at -> at.isAfter(place.from()) && at.isBefore(place.to()));
  }

  /** The bases and ends that were recorded between the times around a place. */
  private NavigableMap<Instant, Around> between(Found place) {
    return place.from().isBefore(place.to())
        ? recorded.subMap(place.from(), false, place.to(), false)
        : new TreeMap<>();
  }
}
