package io.lodestone.operator.backup;

import io.lodestone.api.Consent;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.backup.config.ScheduledTask;
import io.lodestone.backup.daemon.BackupSupervisor;
import io.lodestone.operator.control.BackgroundCalls;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.EtcdBackupSpec;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.maintenance.AcceptFindings;
import io.lodestone.repository.maintenance.UnmarkRevision;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Starts what a backup does outside of its schedules: {@code spec.request}, and the first drill of
 * each lineage. Thread-safe.
 */
@NullMarked
final class BackupRequests {
  private static final String ACCEPT = "accept";
  private static final String UNMARK = "unmark";
  private static final String CONDITION = "RequestTaken";

  private final BackupSupervisor supervisor;
  private final BackgroundCalls<Lineage> repositoryChanges;
  private final Map<String, Lineage> drilled = new ConcurrentHashMap<>();

  BackupRequests(BackupSupervisor supervisor, BackgroundCalls<Lineage> repositoryChanges) {
    this.supervisor = supervisor;
    this.repositoryChanges = repositoryChanges;
  }

  /** Takes up the spec's request, unless the status has it already. The backup must be writing. */
  void serve(BackupResource resource, RepositorySettings repository) {
    Optional<EtcdBackupSpec.Request> request = resource.getSpec().request();
    if (request.isEmpty()) {
      resource.removeCondition(CONDITION);
      resource.getStatus().lastRequest = request;
    } else if (!request.equals(resource.getStatus().lastRequest)
        && tryStart(resource, request.get(), repository)) {
      resource.getStatus().lastRequest = request;
      resource.setCondition(
          CONDITION,
          Assessment.yes("Taken", "the status will show the result of " + request.get().action()));
    }
  }

  static boolean accepts(EtcdBackupSpec.Request request) {
    return request.action().equals(ACCEPT);
  }

  private boolean tryStart(
      BackupResource resource, EtcdBackupSpec.Request request, RepositorySettings repository) {
    if (!request.action().equals(ACCEPT) && !request.action().equals(UNMARK)) {
      supervisor.runNow(
          resource.key(), ScheduledTask.valueOf(request.action().toUpperCase(Locale.ROOT)));
      return true;
    }
    var reply =
        repositoryChanges.latest(
            resource,
            resource.getMetadata().getGeneration(),
            any -> Duration.ofDays(1),
            () -> carryOut(repository, request));
    reply.failure().ifPresent(failure -> resource.setCondition(CONDITION, failure));
    reply.value().ifPresent(any -> supervisor.requestAudit(resource.key()));
    return reply.value().isPresent();
  }

  private static Lineage carryOut(RepositorySettings settings, EtcdBackupSpec.Request request)
      throws IOException, InterruptedException {
    try (ObjectStore store = settings.open()) {
      Repository repository = Repository.open(store, settings.cipher());
      Lineage lineage =
          new LineageResolver(repository, Clock.systemUTC()).naming(request.lineage()).current();
      if (request.action().equals(UNMARK)) {
        UnmarkRevision.of(repository, lineage, request.revision().orElseThrow())
            .run(Consent.NONE)
            .requireComplete();
      } else {
        new AcceptFindings(
                repository, lineage, Optional.empty(), Optional.empty(), Clock.systemUTC())
            .run(Consent.NONE)
            .requireComplete();
      }
      return lineage;
    }
  }

  /** Runs a drill of a lineage that has passed none, once, if the backup has drills at all. */
  void drillOnce(ClusterSettings settings, Lineage unproved) {
    if (settings.schedules().containsKey(ScheduledTask.DRILL)
        && !unproved.equals(drilled.put(settings.name(), unproved))) {
      supervisor.runNow(settings.name(), ScheduledTask.DRILL);
    }
  }

  /** Lets the next backup of this name have its first drill. */
  void forget(String name) {
    drilled.remove(name);
  }
}
