package io.lodestone.cli.restore;

import com.google.protobuf.ByteString;
import io.lodestone.api.Outcome;
import io.lodestone.cli.option.AcceptOption;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.KeysetOption;
import io.lodestone.cli.option.LineageOption;
import io.lodestone.cli.option.StatefulSetOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Presenter;
import io.lodestone.cli.run.Runner;
import io.lodestone.operator.client.StatefulSetRestore;
import io.lodestone.restore.BackupPoint;
import io.lodestone.restore.KeysOperation;
import io.lodestone.restore.KeysPlan;
import io.lodestone.restore.PartialRestore;
import io.lodestone.restore.PartialRestoreResult;
import io.lodestone.restore.keys.KeyDifference;
import io.lodestone.restore.keys.KeyRestoreRules;
import io.lodestone.restore.keys.KeySelection;
import io.lodestone.restore.keys.KeySelection.Rename;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code restore keys}, which writes selected keys of any source back into a running
 * cluster.
 */
@Command(
    name = "keys",
    mixinStandardHelpOptions = true,
    description = {
      "Restores selected keys into a running cluster.",
      "Without a point, what was deleted of the keys or prefixes comes back.",
      "By default it only creates missing keys. Each write succeeds only if the key"
          + " has not changed",
      "since it was compared. If the command is interrupted, run it again. For"
          + " Kubernetes, use 'restore objects'."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  # preview restoring keys that were deleted at noon",
      "  lodestone restore keys --repository s3://backups/prod --at 2026-11-01T12:00:00Z \\",
      "      --prefix /config/ --endpoints 10.0.0.1:2379 --dry-run",
      "  # restore next to the current keys, to compare",
      "  lodestone restore keys --repository file:/backups/prod --at 12345 --prefix /app/ \\",
      "      --rename /app/=/app-of-noon/ --endpoints 10.0.0.1:2379",
      "  # exactly as it was, from a snapshot file",
      "  lodestone restore keys --from-snapshot-file snapshot.db --prefix /app/ \\",
      "      --overwrite --delete-extra --endpoints 10.0.0.1:2379"
    })
public final class RestoreKeysCommand implements Callable<Ending> {
  @Spec private CommandSpec command;

  @ArgGroup(exclusive = false, heading = "Source%n")
  private final RestoreSourceOptions source = new RestoreSourceOptions();

  @Mixin private final LineageOption lineage = new LineageOption();
  @Mixin private final KeysetOption keyset = new KeysetOption();

  @Parameters(
      paramLabel = "KEY",
      description =
          "keys to restore, as 'backup get' shows them: \\xHH is a byte, \\\\ a backslash")
  private List<ByteString> keys = List.of();

  @Option(
      names = "--prefix",
      paramLabel = "P",
      description =
          "restore every key with this prefix; may be repeated; '--prefix=' means all keys")
  private List<ByteString> prefixes = List.of();

  @Option(
      names = "--rename",
      paramLabel = "FROM=TO",
      description =
          "restore keys with prefix FROM under prefix TO; may be repeated, and the longest"
              + " FROM wins; write = as \\x3d inside a prefix")
  private List<Rename> renames = List.of();

  @Option(names = "--overwrite", description = "also restore keys that have a different value now")
  private boolean overwrite;

  @Option(
      names = "--delete-extra",
      description = "delete keys that are under the prefixes but not in the source")
  private boolean deleteExtra;

  @Option(
      names = "--with-leases",
      description = "also restore keys that had a lease, on new leases with the granted TTL")
  private boolean withLeases;

  @Option(
      names = "--dry-run",
      description =
          "show the differences without changing anything; with --statefulset, print the resources")
  private boolean dryRun;

  @Option(
      names = "--show",
      paramLabel = "N",
      defaultValue = "50",
      description = "list at most this many differing keys; default: 50")
  private int show = 50;

  @Option(
      names = "--spool-dir",
      paramLabel = "DIR",
      description =
          "scratch directory for the selected keys; default: the system's temporary directory")
  private Optional<Path> spoolDirectory = Optional.empty();

  @Mixin private final ClusterOptions cluster = new ClusterOptions();
  @Mixin private final StatefulSetOption statefulSet = new StatefulSetOption();
  @Mixin private final AcceptOption accept = new AcceptOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    Optional<String> misuse = statefulSet.isGiven() ? source.point().misuse() : source.misuse();
    if (misuse.isEmpty()
        && keys.isEmpty()
        && prefixes.isEmpty()
        && source.point().target().undo().isEmpty()) {
      misuse =
          Optional.of("no keys are selected: specify keys or --prefix; '--prefix=' means all keys");
    }
    if (misuse.isPresent()) {
      throw new ParameterException(command.commandLine(), misuse.get());
    }
    statefulSet.requireFor("--accept");
    if (statefulSet.isGiven()) {
      return restoreIntoStatefulSet();
    }
    try (Display display = new Display();
        KeysOperation operation =
            dryRun ? restore(display).operation() : restore(display).operationWithoutPreview()) {
      return Runner.of(command).dryRun(dryRun).run(operation, display);
    }
  }

  /** An undo names its own keys, which a selection only narrows. */
  private KeySelection selection() {
    boolean all = keys.isEmpty() && prefixes.isEmpty();
    return new KeySelection(keys, all ? List.of(ByteString.EMPTY) : prefixes, renames);
  }

  private Ending restoreIntoStatefulSet() throws IOException, InterruptedException {
    statefulSet.allowOnly(
        "--repository",
        "--keyset",
        "--lineage",
        "--at",
        "--to-revision",
        "--to-time",
        "--latest",
        "--prefix",
        "--rename",
        "--overwrite",
        "--delete-extra",
        "--with-leases",
        "--accept",
        "--dry-run",
        "--show");
    StatefulSetKeys restore =
        new StatefulSetKeys(
            statefulSet,
            new StatefulSetRestore.Source(
                statefulSet.repository(source.repository(), keyset.address()),
                lineage.named(),
                source.point().target()),
            selection(),
            rules(),
            show,
            output);
    return statefulSet.run(
        client ->
            dryRun
                ? restore.printManifests(client)
                : Runner.of(command)
                    .accepting(accept.consent())
                    .run(restore.operation(client), restore::print));
  }

  private PartialRestore restore(Display display) throws IOException {
    PartialRestore restore =
        source
            .toRestore(lineage, keyset)
            .reportingTo(display)
            .keys(selection())
            .into(cluster.toClientOptions())
            .withRules(rules());
    PartialRestore guarded = cluster.namesTarget() ? restore : restore.assumingOwnCluster();
    return spoolDirectory.map(guarded::spoolingTo).orElse(guarded);
  }

  private KeyRestoreRules rules() {
    return new KeyRestoreRules(overwrite, deleteExtra, withLeases);
  }

  /** Shows the rows that are read, then the keys that are compared. Collects the differences. */
  private final class Display extends RestoreDisplay
      implements Presenter<KeysPlan, PartialRestoreResult> {
    private final List<KeyDifference> shown = new ArrayList<>();

    Display() {
      super(command);
    }

    @Override
    public void printDryRun(KeysPlan plan) throws IOException {
      close();
      output.print(report(plan.expected(), shown));
    }

    @Override
    public void printOutcome(KeysPlan plan, Outcome<PartialRestoreResult> outcome)
        throws IOException {
      close();
      output.print(report(outcome.result(), shown).shortfalls(outcome.shortfalls()));
    }

    @Override
    public void opened(Optional<BackupPoint> point) {
      beginBar("read", " rows", 1);
    }

    @Override
    public void rowsRead(long rows) {
      show(rows);
    }

    @Override
    public void keysCompared(long compared) {
      if (compared == 0) {
        shown.clear();
        beginBar(dryRun ? "compared" : "restored", " keys", 1);
      }
      show(compared);
    }

    @Override
    public void keyDiffers(KeyDifference difference) {
      if (shown.size() < show) {
        shown.add(difference);
      }
    }

    @Override
    public void brokeOff(long writtenKeys) {
      command
          .commandLine()
          .getErr()
          .printf(
              Locale.ROOT, "stopped after %,d keys; those already restored remain%n", writtenKeys);
    }
  }

  private Report report(PartialRestoreResult result, List<KeyDifference> differences) {
    KeysReport counts = new KeysReport(result.keys(), rules(), dryRun);
    Report report = counts.summary(result.revision(), result.stateOf());
    for (KeyDifference difference : differences) {
      if (output.isTable()) {
        report.row(
            "differences", "key", difference.key(), "result", counts.result(difference.kind()));
        continue;
      }
      report.row(
          "differences",
          "kind",
          difference.kind(),
          "key",
          difference.key(),
          "revision",
          difference.selectedRevision(),
          "livingRevision",
          difference.liveRevision());
    }
    return report;
  }
}
