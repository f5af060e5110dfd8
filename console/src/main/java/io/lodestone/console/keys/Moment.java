package io.lodestone.console.keys;

import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.request.RequestException;
import io.lodestone.console.text.Formats;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.LogTail;
import io.lodestone.repository.RepositorySource;
import io.lodestone.settings.Numbers;
import io.lodestone.settings.Times;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/**
 * A point in a backup. Immutable.
 *
 * @param time present if the point was chosen by its time
 */
public record Moment(Lineage lineage, long revision, Optional<Instant> time) {
  /**
   * The moment that a parameter names by a revision or a time; empty if the parameter is missing.
   */
  public static Optional<Moment> of(Cluster cluster, Parameters parameters, String name)
      throws IOException {
    if (parameters.text(name).isEmpty()) {
      return Optional.empty();
    }
    if (Numbers.parse(parameters.required(name)).isPresent()) {
      long revision = parameters.requiredNumber(name);
      return Optional.of(new Moment(cluster.lineage(parameters), revision, Optional.empty()));
    }
    Optional<Instant> time = parameters.value(name, new Times(cluster.clock())::parse);
    Lineage lineage = cluster.lineage(parameters);
    RepositorySource cut =
        cluster.repository().source(lineage).at(time.orElseThrow(), cluster.clock().instant());
    return Optional.of(new Moment(lineage, cut.until().orElseThrow(), time));
  }

  /** The same, but the backup's newest point if the parameter is missing. */
  public static Moment orNewest(Cluster cluster, Parameters parameters, String name)
      throws IOException {
    Optional<Moment> named = of(cluster, parameters, name);
    return named.isPresent() ? named.get() : newest(cluster, parameters);
  }

  public static Moment newest(Cluster cluster, Parameters parameters) throws IOException {
    Lineage lineage = cluster.lineage(parameters);
    LogTail tail =
        cluster
            .repository()
            .tail(lineage)
            .orElseThrow(
                () ->
                    RequestException.notFound(
                        "the backup has no base yet", "wait until the agent has taken one"));
    return new Moment(lineage, tail.revision(), Optional.empty());
  }

  /** The text that names this moment for good, unlike {@code 10 minutes ago}. */
  public String parameter() {
    return time.map(Instant::toString).orElse(Long.toString(revision));
  }

  /** Such as {@code revision 4,711 (2026-11-01 12:00:00 UTC)}. */
  public String label() {
    return "revision "
        + Formats.number(revision)
        + time.map(at -> " (" + Formats.time(at) + ")").orElse("");
  }
}
