package io.lodestone.console.keys;

import io.lodestone.api.LodestoneException;
import io.lodestone.console.monitor.BackupHealth;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.request.RequestException;
import io.lodestone.console.text.Formats;
import io.lodestone.repository.LineageChoiceException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription.Range;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.settings.Numbers;
import io.lodestone.settings.Times;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A point in a backup. Immutable.
 *
 * @param time present if the point was chosen by its time
 */
public record Moment(Lineage lineage, long revision, Optional<Instant> time) {
  /**
   * The moment that a parameter names by a revision or a time; empty if the parameter is missing.
   */
  public static Optional<Moment> of(
      Cluster cluster, Parameters parameters, String name, Consumer<String> warnings)
      throws IOException {
    Optional<RecoveryTarget> target = target(cluster, parameters, name);
    return target.isEmpty()
        ? Optional.empty()
        : Optional.of(
            at(cluster.resolver(parameters, warnings).toRead(target.get()), target.get()));
  }

  /**
   * The moment to restore: that of the parameter {@code at}, or else the newest. Fails if the
   * cluster has lost data, and it is not plain which lineage is meant.
   */
  public static Moment toRestore(Cluster cluster, Parameters parameters) throws IOException {
    RecoveryTarget target = target(cluster, parameters, "at").orElse(RecoveryTarget.NEWEST);
    return toRestore(cluster, parameters, target, warning -> {});
  }

  /** The same for any target, and for a caller that shows the resolver's warnings. */
  public static Moment toRestore(
      Cluster cluster, Parameters parameters, RecoveryTarget target, Consumer<String> warnings)
      throws IOException {
    try {
      return at(cluster.resolver(parameters, warnings).toRestore(target), target);
    } catch (LineageChoiceException e) {
      throw new LodestoneException(
          e.getMessage(), "choose a lineage under Backups, or a time before the loss", e);
    }
  }

  /** The point that a parameter asks for; empty if the parameter is missing. */
  public static Optional<RecoveryTarget> target(
      Cluster cluster, Parameters parameters, String name) {
    Times times = new Times(cluster.clock());
    return parameters.text(name).flatMap(Numbers::parse).isPresent()
        ? Optional.of(RecoveryTarget.of(parameters.requiredNumber(name)))
        : parameters.value(name, text -> RecoveryTarget.parse(text, times::parse));
  }

  private static Moment at(RepositorySource point, RecoveryTarget target) throws IOException {
    long revision = point.until().isPresent() ? point.until().getAsLong() : point.revision();
    return new Moment(point.lineage(), revision, target.time());
  }

  /** Another moment of this one's lineage: that of the parameter, or else the newest. */
  public Moment laterOrNewest(Cluster cluster, Parameters parameters, String name)
      throws IOException {
    Optional<RecoveryTarget> target = target(cluster, parameters, name);
    LineageResolver same = cluster.resolver(parameters).naming(Optional.of(lineage.toString()));
    return target.isPresent()
        ? at(same.toRead(target.get()), target.get())
        : newest(cluster, lineage);
  }

  public static Moment newest(Cluster cluster, Lineage lineage) throws IOException {
    LogTail tail =
        LogTail.read(cluster.repository().log(lineage))
            .orElseThrow(
                () ->
                    RequestException.notFound(
                        "the backup has no base yet", "wait for the agent to take one"));
    return new Moment(lineage, tail.revision(), Optional.empty());
  }

  /** Returns what can be restored of a lineage without the objects that are known as damaged. */
  public static List<Range> restorable(Cluster cluster, Lineage lineage) throws IOException {
    Optional<BackupVerdict> polled =
        cluster
            .backupHealth()
            .flatMap(BackupHealth::verdict)
            .filter(verdict -> verdict.lineage().equals(lineage));
    Repository repository = cluster.repository();
    return RepositoryDescriber.restorable(
        repository, polled.isPresent() ? polled.get() : BackupVerdict.read(repository, lineage));
  }

  /** Says how far this moment's backup reaches, if it is behind its cluster. */
  public Optional<String> lag(Cluster cluster) throws IOException {
    return LogTail.read(cluster.repository().log(lineage))
        .flatMap(tail -> tail.describeLag(cluster.clock().instant()));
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
