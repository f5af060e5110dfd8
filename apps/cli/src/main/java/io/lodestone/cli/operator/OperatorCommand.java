package io.lodestone.cli.operator;

import io.lodestone.cli.option.CommaList;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.operator.LodestoneOperator;
import io.lodestone.operator.OperatorOptions;
import io.lodestone.operator.access.WorkloadIdentity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Implements {@code operator}, which serves Lodestone's custom resources in Kubernetes. */
@Command(
    name = "operator",
    mixinStandardHelpOptions = true,
    description = {
      "Runs the backups, restores, replicas and migrations declared as Kubernetes"
          + " resources, until it is stopped.",
      "The Helm chart starts it (see docs/guides/operator.md). Any number of operators"
          + " can manage the same resources."
    },
    synopsisSubcommandLabel = "[COMMAND]",
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone operator --pod-template /etc/lodestone/pod.yaml --listen :9379",
      "  lodestone operator --pod-template /etc/lodestone/pod.yaml --namespaces shop,kube-system"
    })
public final class OperatorCommand implements Callable<Ending> {
  @Spec private CommandSpec command;
  @ParentCommand private Program program;

  @Option(
      names = "--pod-template",
      paramLabel = "FILE",
      description = "YAML pod template for Jobs and replicas: image, resources, security context")
  private Optional<Path> podTemplate = Optional.empty();

  @Option(
      names = "--namespaces",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "NAME",
      description = "manage resources in these namespaces only; default: all")
  private List<String> namespaces = List.of();

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description = "address on which to serve /metrics and /health for the backups; default: off")
  private Optional<InetSocketAddress> listen = Optional.empty();

  @Option(
      names = "--spool-dir",
      paramLabel = "DIR",
      description =
          "scratch directory for snapshots, drills and buffered changes; default: the"
              + " system's temporary directory")
  private Path spoolDirectory = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(
      names = "--secrets-dir",
      paramLabel = "DIR",
      description =
          "directory for the values of Secrets, preferably in memory; default: --spool-dir")
  private Optional<Path> secretsDirectory = Optional.empty();

  @Option(
      names = "--identity-namespaces",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "NAME",
      description =
          "namespaces that may use this pod's cloud identity for buckets and wrapped"
              + " keysets; default: none")
  private List<String> identityNamespaces = List.of();

  @Option(
      names = "--job-service-account",
      paramLabel = "NAME",
      description =
          "existing service account for the Jobs in those namespaces; default: a new one"
              + " for each Job")
  private Optional<String> jobAccount = Optional.empty();

  @Option(
      names = "--job-account-annotation",
      paramLabel = "KEY=VALUE",
      description = "an annotation for each Job's service account in those namespaces")
  private Map<String, String> jobAccountAnnotations = new LinkedHashMap<>();

  @Override
  public Ending call() throws IOException, InterruptedException {
    Path template =
        podTemplate.orElseThrow(
            () ->
                new ParameterException(
                    command.commandLine(),
                    "the operator needs --pod-template; the Helm chart provides one"));
    LodestoneOperator operator =
        new LodestoneOperator(
            new OperatorOptions(
                Set.copyOf(namespaces),
                template,
                listen,
                spoolDirectory,
                secretsDirectory.orElse(spoolDirectory),
                new WorkloadIdentity(
                    Set.copyOf(identityNamespaces), jobAccount, jobAccountAnnotations)));
    program.shutdown().onStop(operator::stop);
    operator.run();
    return Ending.COMPLETE;
  }
}
