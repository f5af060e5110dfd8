package io.lodestone.cli.backup;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.KubernetesStorageOptions;
import io.lodestone.cli.option.ObjectQueryOptions;
import io.lodestone.cli.option.PointInTime;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.option.RepositoryQueryOptions;
import io.lodestone.cli.output.KeyValueFormatOptions;
import io.lodestone.cli.output.ObjectChangePrinter;
import io.lodestone.cli.output.ObjectProblems;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.ShowSecretsOption;
import io.lodestone.cli.process.Ending;
import io.lodestone.kubernetes.backup.ClusterObjects;
import io.lodestone.kubernetes.backup.KubernetesBackup;
import io.lodestone.kubernetes.diff.ClusterDiff;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.contents.BackupState;
import io.lodestone.repository.contents.KeyChange;
import io.lodestone.repository.contents.KeyVersion;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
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
 * Implements {@code backup diff}, which shows the keys or Kubernetes objects that differ between
 * two revisions or times of a backup.
 */
@Command(
    name = "diff",
    mixinStandardHelpOptions = true,
    description = {
      "Shows which keys differ between two points: + added, ~ changed, - deleted.",
      "A key that was changed and changed back counts as changed. JSON output has one"
          + " object per line.",
      "With --kubernetes, lists objects by type and namespace. For a named object,"
          + " shows which fields changed, who changed them and when."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone backup diff --from 48000 --to 48213 --repository file:/backups/prod",
      "  lodestone backup diff --from 11:00 --to 12:00 --prefix /config/ --repository file:/backups/prod --output json",
      "  lodestone backup diff --repository monday.zip --to-snapshot tuesday.zip",
      "  lodestone backup diff --from '1 hour ago' --kubernetes --repository file:/backups/prod",
      "  lodestone backup diff deployment/web -n shop --from 'yesterday 14:00' --repository file:/backups/prod"
    })
public final class BackupDiffCommand implements Callable<Ending> {
  @Spec private CommandSpec command;
  @Mixin private final RepositoryQueryOptions query = new RepositoryQueryOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(
      names = "--from",
      paramLabel = "REV|TIME",
      description = "the first point; with --to-snapshot, the default is the newest")
  private Optional<PointInTime> from = Optional.empty();

  @Option(
      names = "--to",
      paramLabel = "REV|TIME",
      description = "the second point; default: the newest")
  private Optional<PointInTime> to = Optional.empty();

  @Option(
      names = "--to-snapshot",
      paramLabel = "FILE",
      converter = Converters.Repository.class,
      description = "use this snapshot as the second point: a path, '-' or s3://bucket/name")
  private Optional<String> toSnapshot = Optional.empty();

  @Option(names = "--prefix", paramLabel = "P", description = "only keys with this prefix")
  private ByteString prefix = ByteString.EMPTY;

  @Option(
      names = "--kubernetes",
      description = "compare Kubernetes objects instead of keys; all of them unless you name some")
  private boolean kubernetes;

  @Parameters(
      paramLabel = "TYPE[/NAME]",
      description = "objects in kubectl's syntax: deployment/web, deploy web, cm,secrets")
  private List<String> arguments = List.of();

  @Mixin private final ObjectQueryOptions objects = new ObjectQueryOptions();

  @Option(
      names = "--show-fields",
      description = "show the changed fields of every object, not only of named ones")
  private boolean showFields;

  @Option(
      names = "--show-noise",
      description =
          "include status, heartbeats, leases, events, and controller-managed pods and"
              + " endpoints")
  private boolean showNoise;

  @Mixin private final ShowSecretsOption secrets = new ShowSecretsOption();
  @Mixin private final KubernetesStorageOptions storage = new KubernetesStorageOptions();

  @Override
  public Ending call() throws IOException {
    boolean ofObjects =
        kubernetes || !arguments.isEmpty() || objects.isGiven() || showFields || showNoise;
    if (ofObjects && !prefix.isEmpty()) {
      throw new ParameterException(
          command.commandLine(), "--prefix selects keys; select objects by type, -n and -l");
    }
    if (toSnapshot.isPresent() && to.isPresent()) {
      throw new ParameterException(
          command.commandLine(), "--to and --to-snapshot both set the second point: use only one");
    }
    if (toSnapshot.isEmpty() && from.isEmpty()) {
      throw new ParameterException(
          command.commandLine(), "a diff needs --from REV|TIME, or --to-snapshot FILE");
    }
    Comparison comparison = ofObjects ? this::showObjects : this::showKeys;
    RepositoryQueryOptions.Query question = first -> compare(first, comparison);
    return to.isEmpty() && toSnapshot.isEmpty()
        ? query.askSince(PointInTime.target(from), question)
        : query.ask(PointInTime.target(from), question);
  }

  /** One of the two points. */
  private record Side(BackupContents contents, BackupState state) {}

  private interface Comparison {
    Ending show(Side first, Side second) throws IOException;
  }

  private Ending compare(RepositoryQueryOptions.Chosen chosen, Comparison comparison)
      throws IOException {
    Side first = new Side(chosen.contents(), chosen.state());
    if (toSnapshot.isEmpty()) {
      return comparison.show(first, new Side(chosen.contents(), secondState(chosen)));
    }
    return query.askSnapshot(
        toSnapshot.get(),
        other -> comparison.show(first, new Side(other.contents(), other.state())));
  }

  private Ending showObjects(Side first, Side second) throws IOException {
    // The later side has the writes that lie between the two.
    BackupContents contents =
        (first.state().revision() > second.state().revision() ? first : second).contents();
    KubernetesBackup backup = storage.backup(contents);
    ObjectProblems problems = new ObjectProblems(command.commandLine().getErr());
    PrintWriter out = command.commandLine().getOut();
    try (ClusterObjects before = backup.at(first.state());
        ClusterObjects after = backup.at(second.state())) {
      ClusterDiff diff =
          new ClusterDiff(contents, before, after, objects.query(arguments), showNoise);
      ObjectChangePrinter printer =
          new ObjectChangePrinter(output, out, secrets, showFields || diff.selection().isExact());
      List<ObjectRef> missing =
          diff.visit(
              change -> {
                change
                    .versions()
                    .forEach(version -> problems.check(version.key(), version.value()));
                printer.print(change);
              });
      out.flush();
      problems.reportMissing(missing, after);
      problems.note(
          "from revision "
              + before.state().revision()
              + " to "
              + after.state().revision()
              + ": "
              + printer.summary()
              + (showNoise
                  ? ""
                  : "; --show-noise adds status, leases, events and controllers' pods"));
      if (printer.isEmpty() && !after.hasApiServer()) {
        problems.note(
            "the backup has no Kubernetes data under "
                + backup.layout().prefix()
                + "; does the API server use a different --etcd-prefix?");
      }
    }
    return Ending.failedIf(problems.hasFailed());
  }

  /** Revisions of two lineages cannot be compared, so the second point is in that of the first. */
  private BackupState secondState(RepositoryQueryOptions.Chosen chosen) throws IOException {
    if (chosen.repository().hasNextTimeline(chosen.point().lineage())) {
      RepositoryOption.warningsOf(command)
          .accept(
              "comparing within lineage "
                  + chosen.point().lineage()
                  + ", which has ended; 'lodestone backup list' shows the later ones");
    }
    return chosen.stateAt(PointInTime.target(to));
  }

  private Ending showKeys(Side first, Side second) throws IOException {
    second
        .state()
        .diff(
            first.state(),
            KeyRange.prefix(prefix),
            change -> output.printItem(json(change), text(change)));
    return Ending.COMPLETE;
  }

  private static ObjectNode json(KeyChange change) {
    ObjectNode line = JsonNodeFactory.instance.objectNode();
    KeyValueFormatOptions.putBytes(line, "key", change.key());
    line.put("change", change.kind().name().toLowerCase(Locale.ROOT));
    change.before().ifPresent(version -> line.set("before", KeyValueFormatOptions.json(version)));
    change.after().ifPresent(version -> line.set("after", KeyValueFormatOptions.json(version)));
    return line;
  }

  private static String text(KeyChange change) {
    ByteString key = change.key();
    String sign =
        switch (change.kind()) {
          case ADDED -> "+";
          case CHANGED -> "~";
          case DELETED -> "-";
        };
    return sign + " " + KeyText.of(key) + "  (" + revisions(change) + ")";
  }

  private static String revisions(KeyChange change) {
    String before = change.before().map(KeyVersion::revision).map(String::valueOf).orElse("");
    String after = change.after().map(KeyVersion::revision).map(String::valueOf).orElse("");
    return switch (change.kind()) {
      case ADDED -> after;
      case DELETED -> before;
      case CHANGED -> before + " -> " + after;
    };
  }
}
