package io.lodestone.operator.backup;

import io.lodestone.api.Remedy;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.backup.config.ScheduledTask;
import io.lodestone.backup.daemon.BackupSupervisor;
import io.lodestone.operator.control.BackgroundCalls;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.EtcdBackupSpec;
import io.lodestone.repository.BackupVerdict;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.remedy.LineageRemedy;
import io.lodestone.repository.remedy.RepositoryRemedy;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Starts what a backup does outside of its schedules: {@code spec.request}, and the first drill of
 * each lineage. Thread-safe.
 */
@NullMarked
final class BackupRequests {
  private static final String ACCEPT = "accept";
  private static final String CONDITION = "RequestTaken";

  private final BackupSupervisor supervisor;
  private final BackgroundCalls<Lineage> acceptances;
  private final Map<String, Lineage> drilled = new ConcurrentHashMap<>();

  BackupRequests(BackupSupervisor supervisor, BackgroundCalls<Lineage> acceptances) {
    this.supervisor = supervisor;
    this.acceptances = acceptances;
  }

  /** Returns a finding's hint, completed with the requests that carry it out. */
  static String hint(BackupVerdict.Finding finding, Lineage lineage) {
    String requests =
        finding.remedies().stream()
            .flatMap(remedy -> request(remedy, lineage).stream())
            .distinct()
            .collect(Collectors.joining(", then "));
    return finding.hint()
        + (requests.isEmpty() ? "" : " (set the EtcdBackup's spec.request to " + requests + ")");
  }

  private static Optional<String> request(Remedy remedy, Lineage lineage) {
    if (remedy == RepositoryRemedy.ACCEPT
        || remedy.equals(new LineageRemedy(LineageRemedy.Action.ACCEPT, lineage.toString()))) {
      return Optional.of("{action: accept, lineage: " + lineage + "}");
    }
    Map<Remedy, String> tasks =
        Map.of(
            RepositoryRemedy.TAKE_BASE,
            "base",
            RepositoryRemedy.RUN_DRILL,
            "drill",
            RepositoryRemedy.VERIFY,
            "verify");
    return Optional.ofNullable(tasks.get(remedy)).map(task -> "{action: " + task + "}");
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
          Assessment.yes(
              "Taken",
              "Restorable and TasksSucceeded will show the result of " + request.get().action()));
    }
  }

  private boolean tryStart(
      BackupResource resource, EtcdBackupSpec.Request request, RepositorySettings repository) {
    if (!request.action().equals(ACCEPT)) {
      supervisor.runNow(
          resource.key(), ScheduledTask.valueOf(request.action().toUpperCase(Locale.ROOT)));
      return true;
    }
    var reply =
        acceptances.latest(
            resource,
            resource.getMetadata().getGeneration(),
            any -> Duration.ofDays(1),
            () -> accept(repository, request.lineage()));
    reply.failure().ifPresent(failure -> resource.setCondition(CONDITION, failure));
    reply.value().ifPresent(any -> supervisor.requestAudit(resource.key()));
    return reply.value().isPresent();
  }

  private static Lineage accept(RepositorySettings settings, Optional<String> named)
      throws IOException {
    try (ObjectStore store = settings.open()) {
      Repository repository = Repository.open(store, settings.cipher());
      Lineage lineage = repository.resolver(Clock.systemUTC()).naming(named).current();
      repository.accept(lineage);
      List<Lineage> unused = repository.successions().recordChoice(lineage, Instant.now());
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
