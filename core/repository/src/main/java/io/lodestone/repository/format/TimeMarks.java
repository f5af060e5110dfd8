package io.lodestone.repository.format;

import io.lodestone.revisions.StreamItem.Complete;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps at most four of a block's Completes, which stand in for the block when a search skips it.
 * The first one gives the time of a revision that began in an earlier block. The last pair that
 * shows a pause or an idle moment, and the last one, tell whether later revisions were captured
 * late. Confined to one thread.
 */
@NullMarked
public final class TimeMarks {
  /** An agent that runs records a time every second, also if nothing has changed. */
  private static final Duration LONGEST_STEP = Duration.ofSeconds(5);

  private Optional<Complete> first = Optional.empty();
  private List<Complete> pair = List.of();
  private Optional<Complete> last = Optional.empty();

  /** Whether the agent had captured everything between these neighbours. */
  public static boolean isIdle(Complete before, Complete next) {
    return next.revision() == before.revision() && next.at().isAfter(before.at());
  }

  /** Whether the agent was absent between these neighbours. */
  public static boolean isPause(Complete before, Complete next) {
    return next.revision() == before.revision() + 1
        && next.at().isAfter(before.at().plus(LONGEST_STEP));
  }

  void add(Complete next) {
    if (last.isEmpty()) {
      first = Optional.of(next);
    } else if (isIdle(last.get(), next) || isPause(last.get(), next)) {
      pair = List.of(last.get(), next);
    }
    last = Optional.of(next);
  }

  List<Complete> marks() {
    return Stream.of(first.stream(), pair.stream(), last.stream())
        .flatMap(marks -> marks)
        .distinct()
        .toList();
  }
}
