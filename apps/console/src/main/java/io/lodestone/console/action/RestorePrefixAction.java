package io.lodestone.console.action;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.console.action.ActionPlan.Item;
import io.lodestone.console.keys.KubernetesKeys;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.text.Formats;
import io.lodestone.console.text.ShellCommand;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.deletions.Deletion;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.restore.BackupRepository;
import io.lodestone.restore.KeysOperation;
import io.lodestone.restore.KeysPlan;
import io.lodestone.restore.PartialRestore;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreListener;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.keys.KeyDifference;
import io.lodestone.restore.keys.KeyRestoreReport;
import io.lodestone.restore.keys.KeyRestoreRules;
import io.lodestone.restore.keys.KeySelection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Writes the keys below a prefix, or one key, back into the running cluster, as {@code restore
 * keys} does. Confined to one thread at a time.
 */
final class RestorePrefixAction implements Action {
  private final Cluster cluster;
  private final Parameters parameters;
  private final boolean singleKey;
  private final ByteString path;
  private final KeyRestoreRules rules;
  private final Path spoolDirectory;
  private RestorePoint point;
  private List<Deletion> undone = List.of();

  RestorePrefixAction(Cluster cluster, Parameters parameters, Path spoolDirectory)
      throws IOException {
    this.cluster = cluster;
    this.parameters = parameters;
    this.singleKey = !parameters.bytes("key").isEmpty();
    this.path = parameters.bytes(singleKey ? "key" : "prefix");
    this.rules =
        new KeyRestoreRules(parameters.flag("overwrite"), parameters.flag("deleteExtra"), false);
    this.spoolDirectory = spoolDirectory;
    this.point = RestorePoint.of(cluster, parameters);
  }

  @Override
  public String title() {
    return "Bring back keys " + point.label();
  }

  @Override
  public String subject() {
    // A star at the end stands for a prefix, so that of a key is escaped.
    return singleKey ? KeyText.of(path).replaceFirst("\\*$", "\\\\x2a") : KeyText.of(path) + "*";
  }

  @Override
  public Map<String, String> chosenParameters() {
    return point.pinned(undone);
  }

  @Override
  public List<Condition> conditions() {
    return Stream.concat(
            Stream.of(Condition.hasLeader(cluster)),
            Condition.notOfKubernetes(KubernetesKeys.overlaps(cluster, path)))
        .toList();
  }

  @Override
  public ActionPlan plan() throws IOException, InterruptedException {
    List<Item> items = new ArrayList<>();
    AtomicLong differing = new AtomicLong();
    Consumer<KeyDifference> listing =
        difference -> {
          if (differing.incrementAndGet() <= ActionPlan.MOST_ITEMS) {
            items.add(new Item(result(difference.kind()), Formats.key(difference.key()), ""));
          }
        };
    List<String> warnings = new CopyOnWriteArrayList<>();
    KeyRestoreReport report;
    try (KeysOperation operation = restore(listing, text -> {}, warnings::add).operation()) {
      report = plan(operation).expected().keys();
    }
    return ActionPlan.of(
            "Creates "
                + Formats.count(report.created(), "missing key")
                + ", overwrites "
                + Formats.number(report.overwritten())
                + ", and deletes "
                + Formats.number(report.deleted())
                + ".",
            "Keys left as they are: "
                + Formats.number(report.same())
                + " identical, "
                + Formats.number(report.kept())
                + " changed since, "
                + Formats.number(report.extra())
                + " created since, and "
                + Formats.number(report.leased())
                + " that had a lease.",
            "The keys are compared again when you confirm. A key that changes after that comparison is not overwritten.")
        .withNotes(point.notes(cluster, warnings))
        .withItems(items, differing.get())
        .withCommand(command());
  }

  /** Plans the operation, and takes the point that it has found. */
  private KeysPlan plan(KeysOperation operation) throws IOException, InterruptedException {
    KeysPlan plan = operation.plan();
    Lineage lineage =
        plan.lineage().filter(any -> !cluster.hasOnlySnapshot()).orElse(point.lineage());
    long revision = plan.expected().revision();
    // The operation is told its lineage, so it does not refuse a diverged member's point.
    cluster
        .resolver(parameters)
        .checkRestorable(new RepositorySource(cluster.repository(), lineage).at(revision));
    undone = plan.deletions();
    point = point.resolved(lineage, revision, undone, plan.point().undo());
    return plan;
  }

  private String result(KeyDifference.Kind kind) {
    return switch (kind) {
      case MISSING -> "created";
      case CHANGED -> rules.overwrite() ? "overwritten" : "kept";
      case EXTRA -> rules.deleteExtra() ? "deleted" : "kept";
      case UNDONE -> "set back";
      case ADDED -> "deleted";
      case LEASED -> "skipped";
    };
  }

  private ShellCommand command() {
    ShellCommand line = CommandLines.onRepository("restore keys", cluster, point.lineage());
    if (!point.at().isEmpty()) {
      line.option("--at", point.at());
    }
    if (!singleKey) {
      line.option("--prefix", KeyText.of(path));
    }
    if (rules.overwrite()) {
      line.words("--overwrite");
    }
    if (rules.deleteExtra()) {
      line.words("--delete-extra");
    }
    ShellCommand whole = CommandLines.withCluster(line, cluster);
    return singleKey ? whole.words("--", KeyText.of(path)) : whole;
  }

  @Override
  public String run(JobRunner runner) throws IOException, InterruptedException {
    KeyRestoreReport report;
    try (KeysOperation operation =
        restore(namedInShortfalls -> {}, runner::progress, shownInPreview -> {})
            .operationWithoutPreview()) {
      KeysPlan plan = plan(operation);
      RestorePoint.requireShown(parameters, undone);
      report = runner.run(operation, plan).keys();
    }
    if (report.leased() > 0) {
      runner.advise(
          Formats.count(report.leased(), "key")
              + " had a lease; such a key returns when its client writes it again");
    }
    return "Keys "
        + point.label()
        + ": "
        + Formats.number(report.created())
        + " created, "
        + Formats.number(report.overwritten())
        + " overwritten, "
        + Formats.number(report.deleted())
        + " deleted.";
  }

  private PartialRestore restore(
      Consumer<KeyDifference> differences, Consumer<String> progress, Consumer<String> warnings)
      throws IOException {
    RestoreListener listener =
        new RestoreListener() {
          @Override
          public void warning(String text) {
            warnings.accept(text);
          }

          @Override
          public void rowsRead(long rows) {
            progress.accept(Formats.count(rows, "row") + " read");
          }

          @Override
          public void keysCompared(long keys) {
            progress.accept(Formats.count(keys, "key") + " compared");
          }

          @Override
          public void keyDiffers(KeyDifference difference) {
            differences.accept(difference);
          }
        };
    return source()
        .reportingTo(listener)
        .keys(
            singleKey
                ? new KeySelection(List.of(path), List.of(), List.of())
                : KeySelection.prefix(path))
        .into(cluster.connection())
        .withRules(rules)
        .spoolingTo(spoolDirectory);
  }

  /** The console has imported a snapshot file already, and it has no deletions. */
  private Restore source() throws IOException {
    if (cluster.hasOnlySnapshot()) {
      Moment moment = Moment.toRestore(cluster, parameters);
      return Restore.from(
          RestoreSource.of(
              moment.label(),
              new RepositorySource(cluster.repository(), moment.lineage()).at(moment.revision())));
    }
    RepositorySettings settings = cluster.backupConfig().repository();
    BackupRepository repository =
        RestoreSource.repository(settings.address())
            .withKeyset(settings.cipher())
            .withLineage(point.lineage().toString());
    return Restore.from(settings.credentials().map(repository::withCredentials).orElse(repository))
        .at(point.target());
  }
}
