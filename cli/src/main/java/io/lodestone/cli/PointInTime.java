package io.lodestone.cli;

import io.lodestone.repository.BackupContents;
import io.lodestone.repository.BackupState;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.repository.RepositorySource;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.Numbers;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/**
 * A point in a cluster's history, as people name it: by a revision or by a time. Immutable.
 *
 * @param time the time; empty if the point is a revision
 */
record PointInTime(long revision, Optional<Instant> time) {
  /**
   * Reads a number as a revision, anything else as a time.
   *
   * @param times reads a time
   */
  static PointInTime parse(String text, Function<String, Instant> times) {
    Optional<Long> revision = Numbers.parse(text);
    if (revision.filter(number -> number < 0).isPresent()) {
      throw new InvalidConfigException(
          "'" + text + "' is no revision", "revisions count from 1; a time is '10 minutes ago'");
    }
    return revision.isPresent()
        ? new PointInTime(revision.get(), Optional.empty())
        : new PointInTime(0, Optional.of(times.apply(text)));
  }

  /** The revision of this point in the history of {@code lineage}. */
  long revision(Repository repository, Lineage lineage) throws IOException {
    return time.isPresent()
        ? cut(repository.source(lineage), time.get()).until().orElseThrow()
        : revision;
  }

  /** The state at a point, or else the newest one. */
  static BackupState state(
      Optional<PointInTime> point, Repository repository, Lineage lineage, BackupContents contents)
      throws IOException {
    return point.isPresent()
        ? contents.at(point.get().revision(repository, lineage))
        : contents.newest();
  }

  /**
   * Cuts the history at a time. An agent that has recorded later times than this machine's clock
   * shows now had a wrong clock.
   */
  static RepositorySource cut(RepositorySource history, Instant time) throws IOException {
    return history.at(time, Instant.now());
  }
}
