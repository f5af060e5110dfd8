package io.lodestone.restore.drill;

import com.google.common.base.Stopwatch;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.notes.RehearsalRecord;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.machine.controlplane.ApiServer;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Tests whether a cluster could be recovered on bare machines from its repository alone. Runs a
 * {@link RepositoryDrill} of the newest point, checks each machine's kept files, and starts an API
 * server on both. Contacts no cluster, and records the result in the repository. Immutable.
 *
 * @param parent where the scratch space is made
 * @param etcd the etcd program; empty to look for one
 * @param apiServer the kube-apiserver program; empty to look for one
 * @param steps receives a line when a step begins
 */
@NullMarked
public record Rehearsal(
    Repository repository,
    Path parent,
    Optional<Path> etcd,
    Optional<Path> apiServer,
    Clock clock,
    Consumer<String> steps) {
  /** What a rehearsal has found. */
  public record Outcome(
      Lineage lineage, long revision, Duration elapsed, List<RehearsalCheck> checks) {
    public List<String> names(RehearsalCheck.Result result) {
      return checks.stream()
          .filter(check -> check.result() == result)
          .map(RehearsalCheck::name)
          .toList();
    }

    public boolean passed() {
      return names(RehearsalCheck.Result.FAILED).isEmpty();
    }
  }

  /** Rehearses the recovery of a lineage. Fails, as a drill does, if its data are damaged. */
  public Outcome run(Lineage lineage) throws IOException, InterruptedException {
    if (apiServer
        .filter(program -> !Files.isExecutable(program) || Files.isDirectory(program))
        .isPresent()) {
      throw new InvalidConfigException(
          apiServer.get() + " is not an executable program",
          "name the kube-apiserver of your cluster's release");
    }
    Stopwatch elapsed = Stopwatch.createStarted();
    RepositorySource source = new RepositorySource(repository, lineage);
    List<RehearsalCheck> checks = new ArrayList<>();
    try (SelfCleaningDirectory scratch = SelfCleaningDirectory.in(parent, "rehearsal")) {
      steps.accept("checking the kept files");
      RecoveryReadiness readiness =
          RecoveryReadiness.of(
              repository.fileSets(),
              RecordedMembers.newest(source),
              clock.instant(),
              scratch.path());
      List<KeptMachine> machines = readiness.machines();
      checks.addAll(readiness.checks());
      steps.accept("restoring the data");
      DrillReport drill =
          new RepositoryDrill(repository, scratch.path(), Optional.empty(), rows -> {})
              .withEtcd(etcd.or(StockEtcd::find))
              // Recording the rehearsal warns of the same refusal.
              .warningIfReadOnly(warning -> {})
              .run(
                  source,
                  restored -> checks.add(checkKubernetes(machines, restored, scratch.path())))
              .report();
      checks.add(0, checkData(drill));
      if (drill.etcdVersion().isEmpty()) {
        checks.add(RehearsalCheck.skipped("etcd and API server", "found no etcd program"));
      }
      Outcome outcome =
          new Outcome(lineage, drill.transfer().revision(), elapsed.elapsed(), List.copyOf(checks));
      new CheckResults(repository.log(lineage))
          .setRehearsal(
              new RehearsalRecord(
                  clock.instant(),
                  outcome.revision(),
                  outcome.names(RehearsalCheck.Result.FAILED),
                  outcome.names(RehearsalCheck.Result.SKIPPED)),
              repository.warnings());
      return outcome;
    }
  }

  private static RehearsalCheck checkData(DrillReport drill) {
    return drill.proved()
        ? RehearsalCheck.passed(
            "data",
            "restored"
                + drill.etcdVersion().map(version -> ", and served by etcd " + version).orElse(""))
        : RehearsalCheck.failed(
            "data",
            drill.violations().stream()
                .findFirst()
                .orElse("what was restored is not what was backed up"));
  }

  private RehearsalCheck checkKubernetes(
      List<KeptMachine> machines, EtcdConnection restored, Path scratch)
      throws IOException, InterruptedException {
    for (KeptMachine machine : machines) {
      Optional<ApiServer> settings;
      try {
        settings = machine.apiServer();
      } catch (InvalidConfigException e) {
        return RehearsalCheck.failed(KubernetesCheck.NAME, String.valueOf(e.getMessage()));
      }
      if (settings.isPresent()) {
        steps.accept("checking the API server of " + machine.machine().hostName());
        return new KubernetesCheck(
                machine,
                settings.get(),
                apiServer.or(() -> StockEtcd.find("kube-apiserver")),
                scratch)
            .run(restored);
      }
    }
    return RehearsalCheck.skipped(
        KubernetesCheck.NAME, "no kept manifest or unit of the cluster's machines runs one");
  }
}
