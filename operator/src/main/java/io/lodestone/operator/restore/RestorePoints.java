package io.lodestone.operator.restore;

import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.crd.EtcdRestoreSpec;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePoint;
import io.lodestone.operator.crd.ResourceStatus;
import io.lodestone.operator.crd.RestoreResource;
import io.lodestone.repository.Repository;
import io.lodestone.repository.RepositoryDescription.LineageDescription;
import io.lodestone.repository.RepositoryDescription.Range;
import io.lodestone.repository.RepositorySource;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.settings.Times;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the lineage and the revision that a restore means.
 *
 * <p>A cluster that comes back without its data is backed up too, in a new lineage. So the newest
 * lineage is often the wrong one. Lineages that were never written to do not count, and if several
 * others fit, the restore has to name one.
 */
record RestorePoints(Optional<String> lineage, Optional<Long> revision, Optional<Instant> time) {
  /** Fails with a hint if the time is none. */
  static RestorePoints of(RestoreResource resource) {
    EtcdRestoreSpec spec = resource.getSpec();
    Times times =
        new Times(
            Clock.fixed(
                Instant.parse(resource.getMetadata().getCreationTimestamp()), ZoneOffset.UTC));
    return new RestorePoints(
        spec.lineage().map(String::strip), spec.toRevision(), spec.toTime().map(times::parse));
  }

  RestorePoint find(RepositorySettings settings) throws IOException {
    try (ObjectStore store = settings.open()) {
      Repository repository = Repository.open(store, settings.cipher());
      LineageDescription chosen = choose(repository.describe().lineages());
      long last = last(chosen).lastRevision();
      RepositorySource history = repository.source(chosen.lineage());
      long found =
          (time.isPresent()
                  ? history.at(time.get(), Instant.now())
                  : history.at(revision.orElse(last)))
              .plan()
              .revision();
      return new RestorePoint(chosen.lineage().toString(), found, Math.max(0, last - found));
    }
  }

  LineageDescription choose(List<LineageDescription> lineages) {
    List<LineageDescription> all =
        lineages.stream().filter(one -> !one.ranges().isEmpty()).toList();
    List<LineageDescription> fitting =
        all.stream()
            .filter(
                one ->
                    lineage
                        .map(one.lineage().toString()::equals)
                        .orElse(last(one).lastRevision() > 1))
            .toList();
    if (fitting.size() > 1) {
      fitting = fitting.stream().filter(this::hasPoint).toList();
    }
    if (fitting.size() != 1) {
      String choices = all.stream().map(RestorePoints::describe).collect(Collectors.joining(", "));
      throw new ConditionException(
          fitting.isEmpty() ? "PointNotFound" : "LineageNeeded",
          fitting.isEmpty()
              ? "no history in the repository has that point"
              : "several histories in the repository fit",
          all.isEmpty()
              ? "it is empty: check its address"
              : "create the restore again with the toTime or the lineage of one of these: "
                  + choices);
    }
    return fitting.get(0);
  }

  private boolean hasPoint(LineageDescription history) {
    Range first = history.ranges().get(0);
    Range last = last(history);
    return revision
        .map(at -> first.firstRevision() <= at && at <= last.lastRevision())
        .or(() -> time.map(at -> !at.isBefore(first.from()) && !at.isAfter(last.to())))
        .orElse(true);
  }

  private static Range last(LineageDescription history) {
    return history.ranges().get(history.ranges().size() - 1);
  }

  private static String describe(LineageDescription history) {
    Range first = history.ranges().get(0);
    return String.format(
        Locale.ROOT,
        "%s (revisions %d to %d, %s to %s)",
        history.lineage(),
        first.firstRevision(),
        last(history).lastRevision(),
        ResourceStatus.time(first.from()),
        ResourceStatus.time(last(history).to()));
  }
}
