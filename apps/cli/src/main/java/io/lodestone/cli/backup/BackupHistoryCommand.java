package io.lodestone.cli.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.Shortfall;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.cli.option.KubernetesStorageOptions;
import io.lodestone.cli.option.ObjectQueryOptions;
import io.lodestone.cli.option.RepositoryQueryOptions;
import io.lodestone.cli.option.UsageErrors;
import io.lodestone.cli.output.KeyValueFormatOptions;
import io.lodestone.cli.output.ObjectProblems;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.kubernetes.backup.ClusterObjects;
import io.lodestone.kubernetes.backup.DeletionTracker;
import io.lodestone.kubernetes.backup.DeletionTracker.DeletionMark;
import io.lodestone.kubernetes.backup.KubernetesBackup;
import io.lodestone.kubernetes.resource.LabelSelector;
import io.lodestone.kubernetes.resource.ObjectQuery;
import io.lodestone.kubernetes.resource.ObjectSelection;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.contents.KeyVersion;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code backup history}, which shows every version of a key in a backup. */
@Command(
    name = "history",
    mixinStandardHelpOptions = true,
    description = {
      "Shows every backed-up version of a key or Kubernetes object, oldest first.",
      "Versions that come from a base have no timestamp. JSON output has one object"
          + " per line. JSON and YAML include the values.",
      "The version at which an object's deletion began is marked.",
      "Exits with 1 if there are no versions, and with 3 if damage may hide some."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone backup history /config/limits --repository file:/backups/prod",
      "  lodestone backup history deployment/web -n shop -o yaml --repository file:/backups/prod"
    })
public final class BackupHistoryCommand implements Callable<Ending> {
  @Spec private CommandSpec command;
  @Mixin private final RepositoryQueryOptions query = new RepositoryQueryOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Parameters(
      paramLabel = "KEY|TYPE/NAME",
      arity = "1..2",
      description =
          "a key, in which \\xHH stands for a byte and \\\\ for a backslash; or an object: deployment/web")
  private List<String> arguments = List.of();

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NS",
      description = ObjectQueryOptions.NAMESPACE_HELP)
  private Optional<String> namespace = Optional.empty();

  @Mixin private final KeyValueFormatOptions values = new KeyValueFormatOptions();
  @Mixin private final KubernetesStorageOptions storage = new KubernetesStorageOptions();

  private long printed;
  private boolean isComplete = true;

  @Override
  public Ending call() throws IOException {
    ByteString key = UsageErrors.in("KEY", () -> KeyText.parse(arguments.get(0)));
    return query.askAboutHistory(
        chosen -> {
          BackupContents contents = chosen.contents();
          KubernetesBackup backup = storage.backup(contents);
          try (ClusterObjects present = backup.at(contents.newest())) {
            return show(backup, present, key);
          }
        });
  }

  /** An argument such as {@code services/web} means an object only if no key has had that name. */
  private Ending show(KubernetesBackup backup, ClusterObjects present, ByteString typedKey)
      throws IOException {
    ObjectProblems problems = new ObjectProblems(command.commandLine().getErr());
    ByteString key = typedKey;
    boolean object = namespace.isPresent() || arguments.size() > 1;
    if (!object && (present.state().covers(KeyRange.single(key)) || !looksLikeObject(present))) {
      printVersions(backup, present, key, Optional.empty(), problems);
    }
    if (printed == 0 && (object || looksLikeObject(present))) {
      ObjectSelection selection =
          new ObjectQuery(arguments, namespace, false, false, LabelSelector.EVERYTHING)
              .resolve(present.customTypes());
      if (selection.named().size() != 1) {
        throw new InvalidConfigException(
            "history takes exactly one object", "name it like this: deployment/web");
      }
      key = backup.layout().key(selection.named().get(0));
      printVersions(backup, present, key, selection.patterns().get(0).version(), problems);
    }
    if (!isComplete) {
      return Ending.with(
          List.of(
              new Shortfall(
                  "the backup is damaged, so versions of " + KeyText.of(key) + " may be missing",
                  "read it from a second repository, if there is one")));
    }
    if (printed == 0) {
      command
          .commandLine()
          .getErr()
          .println("error: the backup has no version of " + KeyText.of(key));
      return Ending.FAILED;
    }
    return Ending.failedIf(output.isYaml() && problems.hasFailed());
  }

  private boolean looksLikeObject(ClusterObjects present) {
    return arguments.get(0).contains("/")
        && ObjectQueryOptions.looksLikeObjects(arguments.get(0), present);
  }

  /** Prints each version as it is found, so that memory use does not grow with their number. */
  private void printVersions(
      KubernetesBackup backup,
      ClusterObjects present,
      ByteString key,
      Optional<String> apiVersion,
      ObjectProblems problems)
      throws IOException {
    DeletionTracker deletion = backup.newDeletionTracker();
    if (output.isTable() || values.showsBytes()) {
      isComplete &=
          backup
              .contents()
              .history(
                  key,
                  0,
                  Long.MAX_VALUE,
                  (version, row) -> print(version, row, Optional.empty(), deletion.next(row)));
      return;
    }
    isComplete &=
        backup.history(
            key,
            present,
            apiVersion,
            (version, row, object) -> {
              object.ifPresent(value -> problems.check(key, value));
              print(version, row, object.map(values.secrets()::shown), deletion.next(row));
            });
  }

  private void print(
      KeyVersion version, KeyValue row, Optional<ObjectNode> object, DeletionMark mark) {
    String remark =
        switch (mark) {
          case NONE -> "";
          case BEGINS -> "  (the deletion begins)";
          case UNDER_WAY -> "  (the deletion is under way)";
        };
    if (printed++ == 0 && output.isTable()) {
      output.println(row("REVISION", "TIME", "CHANGE", "VERSION", "CREATE REVISION", "SIZE"));
    }
    if (output.isYaml() && object.isPresent()) {
      output.printYaml(
          object.get(),
          "revision "
              + version.revision()
              + version.at().map(time -> " at " + time).orElse("")
              + remark);
      return;
    }
    ObjectNode json = KeyValueFormatOptions.json(version);
    if (mark != DeletionMark.NONE) {
      json.put("deletion", mark == DeletionMark.BEGINS ? "begins" : "underWay");
    }
    if (object.isPresent()) {
      json.set("object", object.get());
    } else if (!version.deleted()) {
      KeyValueFormatOptions.putBytes(json, "value", row.getValue());
    }
    output.printItem(json, row(version) + remark);
  }

  private static String row(KeyVersion version) {
    return row(
        version.revision(),
        // Exact, so that the time selects this version when it is passed to --at.
        version.at().map(Instant::toString).orElse("unknown"),
        version.deleted() ? "deleted" : "put",
        version.deleted() ? "-" : version.version(),
        version.deleted() ? "-" : version.createRevision(),
        version.deleted() ? "-" : new Report.Size(version.valueBytes()));
  }

  private static String row(Object... cells) {
    return String.format(Locale.ROOT, "%12s  %-30s  %-7s  %7s  %15s  %10s", cells);
  }
}
