package io.lodestone.cli.restore;

import io.lodestone.api.KeyText;
import io.lodestone.api.Outcome;
import io.lodestone.api.ShellWords;
import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.option.KubernetesStorageOptions;
import io.lodestone.cli.option.ObjectQueryOptions;
import io.lodestone.cli.option.PointInTime;
import io.lodestone.cli.option.RepositoryQueryOptions;
import io.lodestone.cli.output.ObjectProblems;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Presenter;
import io.lodestone.cli.run.Runner;
import io.lodestone.kubernetes.apply.DryRun;
import io.lodestone.kubernetes.apply.ObjectOutcome;
import io.lodestone.kubernetes.apply.ObjectOutcome.RestoreAction;
import io.lodestone.kubernetes.apply.ObjectRestore;
import io.lodestone.kubernetes.apply.ObjectRestorePlan;
import io.lodestone.kubernetes.apply.ObjectRestoreResult;
import io.lodestone.kubernetes.backup.SelectedObjects;
import io.lodestone.kubernetes.client.ApiServerClient;
import io.lodestone.kubernetes.client.Kubeconfig;
import io.lodestone.kubernetes.resource.ObjectQuery;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.repository.source.RecoveryTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code restore objects}, which creates Kubernetes objects of a backup through an API
 * server.
 */
@Command(
    name = "objects",
    mixinStandardHelpOptions = true,
    description = {
      "Restores Kubernetes objects through the API server.",
      "Creates missing objects in dependency order, and deletes nothing. It never"
          + " writes directly to etcd.",
      "One-off objects, such as an EtcdRestore or a finished Job, are restored only if you name them.",
      "Lists what it does. If an object is not back as it was, it says why and exits with 3."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  # preview restoring a namespace that was just deleted",
      "  lodestone restore objects ns/shop --all --repository s3://backups/prod --dry-run=server",
      "  # undo a change",
      "  lodestone restore objects deployment/web -n shop --at 48213 --overwrite \\",
      "      --repository s3://backups/prod --kubeconfig admin.conf"
    })
public final class RestoreObjectsCommand implements Callable<Ending> {
  @Spec private CommandSpec command;
  @Mixin private final RepositoryQueryOptions query = new RepositoryQueryOptions();

  @Option(
      names = {"--at", "--to-time", "--to-revision"},
      paramLabel = "REV|TIME",
      description =
          "a revision, a time or 'before the last deletion'; default: the newest, or for what is gone, its state before the deletion")
  private Optional<PointInTime> point = Optional.empty();

  @Parameters(
      paramLabel = "TYPE[/NAME]",
      description = "objects in kubectl's syntax: deployment/web, deploy web, cm,secrets")
  private List<String> arguments = List.of();

  @Mixin private final ObjectQueryOptions objects = new ObjectQueryOptions();
  @Mixin private final KubernetesStorageOptions storage = new KubernetesStorageOptions();

  @Option(
      names = "--kubeconfig",
      paramLabel = "FILE",
      description =
          "the kubeconfig file; default: KUBECONFIG, else ~/.kube/config, else this control plane's admin.conf")
  private Optional<Path> kubeconfigFile = Optional.empty();

  @Option(
      names = "--context",
      paramLabel = "NAME",
      description = "the kubeconfig context; default: the current one")
  private Optional<String> context = Optional.empty();

  @Option(names = "--overwrite", description = "also restore objects that exist and differ")
  private boolean overwrite;

  @Option(
      names = "--dry-run",
      arity = "0..1",
      fallbackValue = "server",
      preprocessor = BareDryRun.class,
      paramLabel = "server|client",
      description =
          "change nothing; with server (the default) the API server validates each object,"
              + " with client it is only read")
  private DryRun dryRun = DryRun.NONE;

  @Mixin private final OutputOption output = new OutputOption();

  private final List<String> next = new ArrayList<>();
  private final Report report = new Report();
  private boolean hasRows;

  @Override
  public Ending call() throws IOException {
    ObjectQuery wanted = objects.explicitQuery(arguments);
    Kubeconfig kubeconfig =
        Kubeconfig.read(
            kubeconfigFile.map(List::of).orElseGet(() -> Kubeconfig.defaultFiles(System.getenv())),
            context);
    RecoveryTarget target = PointInTime.target(point);
    ApiServerClient server = ApiServerClient.connect(kubeconfig);
    return query.ask(
        target,
        storage,
        source -> ObjectRestore.select(source, wanted, target, server, overwrite),
        selected -> run(new ObjectRestore(selected, server, overwrite, this::add)));
  }

  private Ending run(ObjectRestore restore) throws IOException, InterruptedException {
    ResultPrinter printer = new ResultPrinter(restore);
    Runner.of(command).dryRun(dryRun != DryRun.NONE).run(restore, printer);
    return printer.ending;
  }

  /** A dry run ends as the restore would. */
  private final class ResultPrinter implements Presenter<ObjectRestorePlan, ObjectRestoreResult> {
    private final ObjectRestore restore;
    private final ObjectProblems problems = new ObjectProblems(command.commandLine().getErr());
    private Ending ending = Ending.FAILED;

    ResultPrinter(ObjectRestore restore) {
      this.restore = restore;
    }

    @Override
    public void showPlan(ObjectRestorePlan plan) {
      problems.note(
          (dryRun == DryRun.NONE ? "restoring" : "dry run, which changes nothing:")
              + " revision "
              + plan.revision()
              + " into "
              + plan.server()
              + ", context "
              + plan.context());
      report
          .flag("dryRun", dryRun != DryRun.NONE)
          .fact("revision", plan.revision())
          .fact("server", plan.server());
    }

    @Override
    public void printDryRun(ObjectRestorePlan plan) throws IOException {
      printOutcome(plan, restore.preview(plan, dryRun));
    }

    @Override
    public void printOutcome(ObjectRestorePlan plan, Outcome<ObjectRestoreResult> outcome)
        throws IOException {
      ObjectRestoreResult result = outcome.result();
      Stream.of(RestoreAction.values())
          .forEach(action -> report.fact(name(action), result.count(action)));
      addNextSteps(restore.objects(), result);
      if (output.isTable()) {
        output.println("");
        output.print(report);
        next.forEach(step -> output.println("next:  " + KeyText.visible(step)));
      } else {
        next.forEach(step -> report.row("next", "step", step));
        output.print(report.list("objects").list("next").shortfalls(outcome.shortfalls()));
      }
      if (result.counts().isEmpty()) {
        problems.checkFound(result.notInBackup(), 0, restore.objects().cluster());
      } else {
        ending = Ending.with(outcome.shortfalls());
      }
    }
  }

  private void addNextSteps(SelectedObjects selected, ObjectRestoreResult result) {
    List<String> first = new ArrayList<>();
    for (ObjectRef owner : result.absentOwners()) {
      first.add(
          "to undo the deletion of "
              + owner
              + " too, run this without --at and with the selection "
              + ShellWords.quote(owner.typeAndName())
              + " --all; then repeat this command");
    }
    for (ObjectRef owner : selected.ownersWithoutContents()) {
      first.add("this selects only " + owner + " itself; to restore its objects too, add --all");
    }
    next.addAll(0, first);
  }

  /** People see each object as soon as it is done. */
  private void add(ObjectOutcome outcome) {
    ObjectRef ref = outcome.object();
    outcome.next().ifPresent(next::add);
    if (output.isTable()) {
      if (!hasRows) {
        printRow(dryRun == DryRun.NONE ? "RESULT" : "WOULD BE", "NAMESPACE", "OBJECT");
      }
      printRow(
          name(outcome.action()),
          ref.namespace(),
          ref.typeAndName() + (outcome.note().isEmpty() ? "" : "  (" + note(outcome) + ")"));
    } else {
      report.row(
          "objects",
          "result",
          name(outcome.action()),
          "resource",
          ref.type().qualifiedName(),
          "namespace",
          ref.namespace(),
          "name",
          ref.name(),
          "note",
          note(outcome));
    }
    hasRows = true;
  }

  private void printRow(Object... cells) {
    output.println(KeyText.visible(String.format(Locale.ROOT, "%-11s  %-20s  %s", cells)));
    command.commandLine().getOut().flush();
  }

  /** Keeps {@code --dry-run ns/shop} from taking the object for the option's value. */
  static final class BareDryRun implements IParameterPreprocessor {
    @Override
    @SuppressWarnings("JdkObsolete") // picocli's interface has the Stack
    public boolean preprocess(
        Stack<String> rest, CommandSpec command, ArgSpec option, Map<String, Object> info) {
      if (" ".equals(info.get("separator"))
          && !rest.isEmpty()
          && !rest.peek().matches("server|client|none")) {
        rest.push("server");
      }
      return false;
    }
  }

  private static String name(RestoreAction action) {
    return action.name().toLowerCase(Locale.ROOT);
  }

  private static String note(ObjectOutcome outcome) {
    return Hints.of(outcome.note(), outcome.remedies());
  }
}
