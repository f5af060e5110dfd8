package io.lodestone.operator.migration;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.HarmNotAcceptedException;
import io.lodestone.concurrent.Threads;
import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.Migration;
import io.lodestone.migrate.MigrationBuilder;
import io.lodestone.migrate.MigrationStep;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.seed.ExternalSeed;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.crd.EtcdMigrationSpec;
import io.lodestone.operator.restore.WorkerMounts;
import io.lodestone.settings.Durations;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;

/** One run of a migration on a thread of its own, from where its journal ends. Thread-safe. */
final class MigrationAttempt {
  /** How long a cluster may be away before the run ends, and the next one takes fresh endpoints. */
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final MigrationDirectory directory;
  private final ServiceSwitch clients;
  private final Migration migration;
  private final ExternalSeed seed;
  private final Optional<MigrationTask.PodFindings> findings;
  private volatile MigrationPlan plan = MigrationPlan.NONE;
  private volatile boolean awaitsSeed;

  MigrationAttempt(
      KubernetesClient client, EtcdMigrationSpec spec, MigrationTask task, WorkerMounts mounts) {
    Path directory = MigrationWorker.folder(mounts);
    this.directory = new MigrationDirectory(directory);
    this.clients = new ServiceSwitch(client, spec, task);
    MigrationBuilder builder =
        Migration.builder(
                task.source().access().toCluster(mounts.secrets()),
                task.destination().access().toCluster(mounts.secrets()))
            .directory(directory)
            .toRunning()
            .fence(FenceKind.valueOf(spec.fence().toUpperCase(Locale.ROOT)))
            .clients(clients)
            .keepRollback()
            .accept(consent(spec))
            .timeout(TIMEOUT)
            .leaseGrace(Durations.positive(spec.leaseGrace()));
    this.migration = (spec.copyUsers() ? builder.copyUsers() : builder).build();
    this.seed = new ExternalSeed(builder.options());
    this.findings = task.findings();
  }

  /**
   * Starts the thread. The result says whether the migration is over; it is not after a dry run, or
   * if it {@link #awaitsSeed}.
   */
  Future<Boolean> start(MigrationView view) {
    FutureTask<Boolean> run = new FutureTask<>(() -> run(view));
    Threads.daemon("migration", run).start();
    return run;
  }

  private boolean run(MigrationView view) throws IOException, InterruptedException {
    EtcdMigrationSpec spec = view.resource().getSpec();
    if (view.state().outcome().isEmpty()) {
      if (view.asksFor(MigrationRequest.ABORT)) {
        if (view.state().fenced()) {
          migration.abort();
        }
        return true;
      }

      if (view.needsPlan()) {
        check(consent(spec));
      }
      if (spec.dryRun()) {
        return false;
      }
      if (plan.seeds()) {
        seed.begin();
        awaitsSeed = true;
        return false;
      }
      if (view.seed().isPresent()) {
        seed.complete(view.seed().get().revision);
      }
      try {
        migration.run();
      } catch (HarmNotAcceptedException e) {
        throw refusal(e);
      }
    } else if (directory.awaitsReturn()) {
      migration.run();
    }
    // The journal records a rollback before the clients have moved.
    if (MigrationState.of(directory.entries()).isRolledBack()
        && directory.entries().stream().noneMatch(entry -> entry.facts().containsKey("switch"))) {
      clients.toSource();
    }
    if (MigrationState.of(directory.entries()).isRolledBack()
        && !view.resource().isMarkedForDeletion()) {
      clients.routeToSource().ifPresent(ServiceRoute::requireSelected);
    }
    return true;
  }

  private void check(Consent consent) throws IOException, InterruptedException {
    List<PreflightCheck> checks = migration.plan();
    plan =
        findings
            .map(pods -> MigrationPlan.of(checks, pods, seed))
            .orElseGet(() -> new MigrationPlan(checks, false));
    plan.requireNoProblem();
    List<Harm> harms = new ArrayList<>(migration.operation(MigrationStep.RUN).plan().harms());
    if (plan.seeds()) {
      harms.addAll(seed.harms());
    }
    require(consent, harms.stream().distinct().toList());
    clients.rehearse();
  }

  /** An unknown name accepts nothing, and must not block a rollback. */
  private static Consent consent(EtcdMigrationSpec spec) {
    return new Consent(
        spec.accept().stream()
            .flatMap(label -> Harm.Kind.labeled(label).stream())
            .collect(Collectors.toSet()));
  }

  private static void require(Consent consent, List<Harm> harms) {
    try {
      consent.require(harms);
    } catch (HarmNotAcceptedException e) {
      throw refusal(e);
    }
  }

  private static ConditionException refusal(HarmNotAcceptedException refused) {
    return new ConditionException(
        "HarmNotAccepted",
        String.valueOf(refused.getMessage()),
        "avoid that, or add to accept: "
            + refused.harms().stream()
                .map(harm -> harm.kind().label())
                .distinct()
                .collect(Collectors.joining(", ")));
  }

  /** Tells the run what the spec accepts now. */
  void accept(EtcdMigrationSpec spec) throws IOException {
    directory.accept(consent(spec));
  }

  /** What the checks have found; nothing if this run continues another. */
  List<String> plan() {
    return plan.lines();
  }

  /** Whether the run has ended because the operator must first write the destination's volumes. */
  boolean awaitsSeed() {
    return awaitsSeed;
  }

  /**
   * Asks once for a rollback, on a thread of its own. The result fails if the rollback does, while
   * the run goes on.
   */
  Future<Boolean> requestRollback(MigrationRequest request, EtcdMigrationSpec spec) {
    MigrationStep step =
        request == MigrationRequest.MERGE ? MigrationStep.ROLLBACK_MERGING : MigrationStep.ROLLBACK;
    FutureTask<Boolean> answer =
        new FutureTask<>(
            () -> {
              try {
                return migration.operation(step).run(consent(spec)).isComplete();
              } catch (HarmNotAcceptedException e) {
                throw refusal(e);
              }
            });
    Threads.daemon("migration-rollback", answer).start();
    return answer;
  }

  /**
   * Passes a request to the run. A cutover is refused if it would do harm, or the clients could not
   * be moved.
   */
  void ask(MigrationRequest request, EtcdMigrationSpec spec)
      throws IOException, InterruptedException {
    if (!directory.isAsked(request)) {
      if (request == MigrationRequest.CUTOVER) {
        require(consent(spec), migration.operation(MigrationStep.REQUEST_CUTOVER).plan().harms());
        clients.rehearse();
      }
      directory.ask(request);
    }
  }

  /** Makes the run end soon. Before the cutover, it lifts its fence. */
  void stop() {
    migration.stop();
  }
}
