package io.lodestone.cli.operator;

import io.lodestone.cli.option.CommaList;
import io.lodestone.cli.process.ExitCodes;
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
      "Runs the backups, restores, replicas and migrations that are declared in Kubernetes, until"
          + " it is stopped.",
      "The Helm chart starts it: see docs/guides/operator.md. Any number of operators may serve the same"
          + " resources."
    },
    synopsisSubcommandLabel = "[COMMAND]",
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone operator --pod-template /etc/lodestone/pod.yaml --listen :9379",
      "  lodestone operator --pod-template /etc/lodestone/pod.yaml --namespaces shop,kube-system"
    })
public final class OperatorCommand implements Callable<Integer> {
  @Spec private CommandSpec command;
  @ParentCommand private Program program;

  @Option(
      names = "--pod-template",
      paramLabel = "FILE",
      description =
          "YAML with the template for the pods of Jobs and replicas: image, resources, security"
              + " context")
  private Optional<Path> podTemplate = Optional.empty();

  @Option(
      names = "--namespaces",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "NAME",
      description = "serve the resources of these namespaces only; default: all")
  private List<String> namespaces = List.of();

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description = "where /metrics and /health of the backups are served; default: nowhere")
  private Optional<InetSocketAddress> listen = Optional.empty();

  @Option(
      names = "--spool-dir",
      paramLabel = "DIR",
      description =
          "where snapshots, drills and changes that wait are kept; default: the system's temporary"
              + " directory")
  private Path spoolDirectory = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(
      names = "--secrets-dir",
      paramLabel = "DIR",
      description = "where the values of Secrets are kept, best in memory; default: --spool-dir")
  private Optional<Path> secretsDirectory = Optional.empty();

  @Option(
      names = "--identity-namespaces",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "NAME",
      description =
          "these namespaces may use this pod's cloud identity for buckets and wrapped keysets; default: none")
  private List<String> identityNamespaces = List.of();

  @Option(
      names = "--job-service-account",
      paramLabel = "NAME",
      description =
          "the existing account of the Jobs in those namespaces; default: one for each Job")
  private Optional<String> jobAccount = Optional.empty();

  @Option(
      names = "--job-account-annotation",
      paramLabel = "KEY=VALUE",
      description = "an annotation for the account of each Job in those namespaces")
  private Map<String, String> jobAccountAnnotations = new LinkedHashMap<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path template =
        podTemplate.orElseThrow(
            () ->
                new ParameterException(
                    command.commandLine(),
                    "an operator needs --pod-template; the Helm chart makes one"));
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
    return ExitCodes.DONE;
  }
}
