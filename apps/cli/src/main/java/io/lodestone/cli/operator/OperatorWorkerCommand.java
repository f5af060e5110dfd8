package io.lodestone.cli.operator;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.lodestone.api.LodestoneException;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.operator.LodestoneOperator;
import io.lodestone.operator.job.JobChannel;
import io.lodestone.operator.migration.MigrationWorker;
import io.lodestone.operator.migration.SeedWorker;
import io.lodestone.operator.restore.RestoreWorker;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code operator worker}, which the operator's Jobs run. */
@Command(
    name = "worker",
    mixinStandardHelpOptions = true,
    description = "Runs the restore or migration inside a Job that the operator created.",
    footerHeading = "%nExample:%n",
    footer = "  lodestone operator worker restore --job before-noon-restore")
public final class OperatorWorkerCommand implements Callable<Ending> {
  @Spec private CommandSpec command;

  @Parameters(paramLabel = "KIND", description = "restore, migration or seed")
  private WorkerKind kind = WorkerKind.RESTORE;

  @Option(
      names = "--job",
      required = true,
      paramLabel = "NAME",
      description = "the Job that this pod belongs to")
  private String name = "";

  private enum WorkerKind {
    RESTORE,
    MIGRATION,
    SEED
  }

  @Override
  public Ending call() throws IOException, InterruptedException {
    try (KubernetesClient client = LodestoneOperator.connect()) {
      JobChannel job = new JobChannel(client, client.getNamespace(), name);
      if (kind == WorkerKind.RESTORE) {
        new RestoreWorker(job).run();
        return Ending.COMPLETE;
      }
      if (kind == WorkerKind.SEED) {
        new SeedWorker(job).run();
        return Ending.COMPLETE;
      }
      MigrationWorker worker = new MigrationWorker(job);
      Program.of(command).shutdown().onStop(worker::stop);
      // Kubernetes replaces a pod only if it has failed.
      return worker.run() ? Ending.COMPLETE : Ending.FAILED;
    } catch (KubernetesClientException e) {
      throw new LodestoneException(
          "cannot read the Job " + name + ": " + e.getMessage(),
          "check the API server; Kubernetes will restart this pod",
          e);
    }
  }
}
