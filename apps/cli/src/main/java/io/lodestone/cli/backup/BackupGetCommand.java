package io.lodestone.cli.backup;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.cli.option.KubernetesStorageOptions;
import io.lodestone.cli.option.ObjectQueryOptions;
import io.lodestone.cli.option.PointOption;
import io.lodestone.cli.option.RepositoryQueryOptions;
import io.lodestone.cli.option.UsageErrors;
import io.lodestone.cli.output.KeyPrinter;
import io.lodestone.cli.output.KeyValueFormatOptions;
import io.lodestone.cli.output.ObjectPrinter;
import io.lodestone.cli.output.ObjectProblems;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.process.Ending;
import io.lodestone.kubernetes.backup.ClusterObjects;
import io.lodestone.kubernetes.resource.ObjectQuery;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.kubernetes.resource.ObjectSelection;
import io.lodestone.repository.contents.BackupContents.KeyVisitor;
import io.lodestone.repository.deletions.DeletionChoice;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code backup get}, which shows keys or Kubernetes objects as they were at one
 * revision or time, without a restore.
 */
@Command(
    name = "get",
    mixinStandardHelpOptions = true,
    description = {
      "Shows keys or Kubernetes objects at any point in the backup, without a restore.",
      "Name objects as you would for kubectl; -o yaml and -o json print them as" + " kubectl does.",
      "With --prefix, keys are sorted by name, as in etcdctl.",
      "Exits with 1 if there is no such key or object."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone backup get /config/limits --at 2026-11-01T12:00:00Z --repository file:/backups/prod",
      "  lodestone backup get --prefix /registry/ --keys-only --repository file:/backups/prod",
      "  lodestone backup get deployment/web -n shop --at '10 minutes ago' -o yaml --repository file:/backups/prod",
      "  lodestone backup get deploy,cm -A -l app=web --at 48213 --repository file:/backups/prod",
      "  lodestone backup get ns/shop --all --at 'yesterday 14:00' -o yaml --for-apply \\",
      "      --repository file:/backups/prod | kubectl apply -f -"
    })
public final class BackupGetCommand implements Callable<Ending> {
  @Spec private CommandSpec command;
  @Mixin private final RepositoryQueryOptions query = new RepositoryQueryOptions();
  @Mixin private final PointOption point = new PointOption();
  @Mixin private final KeyValueFormatOptions values = new KeyValueFormatOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Parameters(
      paramLabel = "KEY|TYPE[/NAME]",
      description =
          "a key, in which \\xHH stands for a byte and \\\\ for a backslash; or objects: deployment/web, deploy web, cm,secrets")
  private List<String> arguments = List.of();

  @Option(names = "--prefix", paramLabel = "P", description = "all keys with this prefix")
  private Optional<ByteString> prefix = Optional.empty();

  @Option(names = "--keys-only", description = "omit values, and print one key per line")
  private boolean keysOnly;

  @Mixin private final ObjectQueryOptions objects = new ObjectQueryOptions();

  @Option(
      names = "--for-apply",
      description =
          "print manifests for 'kubectl apply -f -', in dependency order, without"
              + " server-generated fields, and WITH THE DATA OF SECRETS")
  private boolean forApply;

  @Mixin private final KubernetesStorageOptions storage = new KubernetesStorageOptions();

  @Override
  public Ending call() throws IOException {
    Optional<String> misuse = misuse();
    if (misuse.isPresent()) {
      throw new ParameterException(command.commandLine(), misuse.get());
    }
    Optional<ByteString> key =
        asksForObjects()
            ? Optional.empty()
            : arguments.stream()
                .findFirst()
                .map(typed -> UsageErrors.in("KEY", () -> KeyText.parse(typed)));
    RecoveryTarget target = point.target();
    boolean namesObjects =
        key.isPresent()
            && DeletionChoice.of(target).isPresent()
            && !values.showsBytes()
            && ObjectQuery.namesBuiltInType(arguments.get(0));
    if (asksForObjects() || namesObjects) {
      return query.askAboutObjects(
          target,
          objects.explicitQuery(arguments),
          storage,
          selected -> showObjects(selected.cluster(), selected.selection()));
    }
    return query.askAboutKeys(
        target,
        key.stream().toList(),
        prefix.stream().toList(),
        (contents, state) -> {
          try (ClusterObjects cluster = storage.backup(contents).at(state)) {
            if (prefix.isPresent()) {
              return showPrefix(cluster, prefix.get());
            }
            return meansKey(key.orElseThrow(), cluster)
                ? showKey(cluster, key.orElseThrow())
                : showObjects(
                    cluster, objects.explicitQuery(arguments).resolve(cluster.customTypes()));
          }
        });
  }

  private boolean asksForObjects() {
    return objects.isGiven() || forApply || arguments.size() > 1;
  }

  private Optional<String> misuse() {
    if (!asksForObjects()) {
      return arguments.isEmpty() == prefix.isEmpty()
          ? Optional.of("specify a key, a --prefix, or objects in kubectl's syntax")
          : Optional.empty();
    }
    if (prefix.isPresent()
        || values.showsBytes()
        || arguments.stream().anyMatch(typed -> typed.startsWith("/"))) {
      return Optional.of(
          "specify one key, a prefix, or objects: -n, -A, -l, --all and --for-apply apply"
              + " to objects, --raw and --hex to keys");
    }
    return forApply && keysOnly
        ? Optional.of("--for-apply and --keys-only cannot be used together")
        : Optional.empty();
  }

  /**
   * Decides what an argument such as {@code services/web} means: a key of that name wins. For YAML,
   * a built-in object wins, which spares the search of the whole log for a missing key.
   */
  private boolean meansKey(ByteString key, ClusterObjects cluster) throws IOException {
    String typed = arguments.get(0);
    if (output.isYaml()
        && !values.showsBytes()
        && typed.matches("[\\w.]+/[^/]+")
        && ObjectQuery.namesBuiltInType(typed)) {
      ObjectRef object = objects.query(arguments).resolve(cluster.customTypes()).named().get(0);
      if (cluster.state().has(cluster.layout().key(object))) {
        return false;
      }
    }
    return values.showsBytes()
        || cluster.state().has(key)
        || !ObjectQueryOptions.looksLikeObjects(typed, cluster);
  }

  private Ending showObjects(ClusterObjects cluster, ObjectSelection selection) throws IOException {
    ObjectProblems problems = new ObjectProblems(err());
    ObjectPrinter printer =
        new ObjectPrinter(cluster, selection, output, command.commandLine().getOut(), problems);
    if (forApply) {
      printer.printManifests();
    } else if (keysOnly) {
      printer.printKeys();
    } else {
      printer.printObjects(values.secrets());
    }
    return Ending.failedIf(problems.hasFailed());
  }

  private Ending showKey(ClusterObjects cluster, ByteString key) throws IOException {
    long revision = cluster.state().revision();
    Optional<KeyValue> row = cluster.state().get(key).map(RevisionRecord::keyValue);
    if (row.isEmpty()) {
      err().println("error: there is no key " + values.shown(key) + " at revision " + revision);
      return Ending.FAILED;
    }
    KeyPrinter printer = new KeyPrinter(cluster, values, output, new ObjectProblems(err()));
    if (!keysOnly) {
      printer.printAlone(row.get());
    } else if (output.isTable()) {
      output.println(values.shown(key));
    } else {
      output.print(values.jsonOfKey(row.get()).put("atRevision", revision));
    }
    return Ending.failedIf(printer.hasFailed());
  }

  /** Prints one key after another, so that memory use does not grow with their number. */
  private Ending showPrefix(ClusterObjects cluster, ByteString begin) throws IOException {
    long revision = cluster.state().revision();
    KeyPrinter printer = new KeyPrinter(cluster, values, output, new ObjectProblems(err()));
    long[] count = {0};
    KeyVisitor show =
        row -> {
          count[0]++;
          if (keysOnly) {
            output.printItem(values.jsonOfKey(row), values.shown(row.getKey()));
          } else {
            printer.printItem(row);
          }
        };
    cluster
        .state()
        .sorted(
            KeyRange.prefix(begin),
            row -> keysOnly ? row.toBuilder().clearValue().build() : row,
            show);
    if (count[0] == 0) {
      err()
          .println(
              (begin.isEmpty()
                      ? "error: there is no key"
                      : "error: no key begins with " + values.shown(begin))
                  + " at revision "
                  + revision);
    }
    return Ending.failedIf(count[0] == 0 || printer.hasFailed());
  }

  private PrintWriter err() {
    return command.commandLine().getErr();
  }
}
