package io.lodestone.console.action;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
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
import io.lodestone.repository.Lineage;
import io.lodestone.repository.LineageResolver;
import io.lodestone.repository.RecoveryTarget;
import io.lodestone.repository.deletions.DeletedSelection;
import io.lodestone.repository.deletions.Deletion;
import io.lodestone.repository.deletions.DeletionChoice;
import io.lodestone.repository.deletions.DeletionResolver;
import io.lodestone.repository.deletions.StateBeforeDeletion;
import io.lodestone.restore.BackupRepository;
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
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Writes the keys below a prefix, or one key, back into the running cluster, as {@code restore
 * keys} does.
 */
final class RestorePrefixAction implements Action {
  private static final int MOST_NAMED = 5;

  private final Cluster cluster;
  private final boolean singleKey;
  private final ByteString path;
  private final KeySelection selection;
  private final KeyRestoreRules rules;
  private final Path spoolDirectory;
  private final RestorePoint point;
  private Remainder remainder = Remainder.NONE;

  RestorePrefixAction(Cluster cluster, Parameters parameters, Path spoolDirectory)
      throws IOException {
    this.cluster = cluster;
    this.singleKey = !parameters.bytes("key").isEmpty();
    this.path = parameters.bytes(singleKey ? "key" : "prefix");
    this.selection =
        singleKey
            ? new KeySelection(List.of(path), List.of(), List.of())
            : KeySelection.prefix(path);
    this.rules =
        new KeyRestoreRules(parameters.flag("overwrite"), parameters.flag("deleteExtra"), false);
    this.spoolDirectory = spoolDirectory;
    this.point = RestorePoint.of(cluster, parameters, this::deletion);
  }

  private Optional<Deletion> deletion(LineageResolver resolver, RecoveryTarget target)
      throws IOException {
    if (DeletionChoice.of(target).isEmpty() && !isGone(resolver.current())) {
      return Optional.empty();
    }
    DeletedSelection deleted =
        DeletedSelection.of(
            selection.keys(),
            selection.prefixes(),
            DeletionChoice.of(target).orElse(DeletionChoice.LAST));
    Optional<StateBeforeDeletion> found =
        new DeletionResolver(cluster.repository(), resolver, spoolDirectory).find(deleted);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    try (StateBeforeDeletion state = found.get()) {
      return Optional.of(state.deletions().get(0));
    }
  }

  /** Whether {@code restore keys} without a point would go back to before a deletion. */
  private boolean isGone(Lineage lineage) throws IOException {
    return !cluster.hasOnlySnapshot()
        && repository(lineage)
                .locateKeys(selection, rules, RecoveryTarget.NEWEST, warning -> {})
                .leftOutRevisions()
            > 0;
  }

  private BackupRepository repository(Lineage lineage) {
    RepositorySettings settings = cluster.backupConfig().repository();
    BackupRepository repository =
        RestoreSource.repository(settings.address())
            .withKeyset(settings.cipher())
            .withLineage(lineage.toString());
    return settings.credentials().map(repository::withCredentials).orElse(repository);
  }

  @Override
  public String title() {
    return "Bring back keys " + point.label();
  }

  @Override
  public String subject() {
    return KeyText.of(path) + (singleKey ? "" : "*");
  }

  @Override
  public Map<String, String> chosenParameters() {
    return point.pinned();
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
    Consumer<KeyDifference> listing =
        difference -> {
          if (items.size() < ActionPlan.MOST_ITEMS) {
            items.add(new Item(result(difference.kind()), Formats.key(difference.key()), ""));
          }
        };
    List<String> warnings = new CopyOnWriteArrayList<>();
    KeyRestoreReport report = restore(listing, text -> {}, warnings::add).plan().keys();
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
        .withItems(
            items,
            report.created()
                + report.overwritten()
                + report.deleted()
                + report.kept()
                + report.extra()
                + report.leased())
        .withCommand(command());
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

  private ShellCommand command() throws IOException {
    ShellCommand line =
        CommandLines.onRepository("restore keys", cluster, point.moment().lineage())
            .option("--at", point.forCommand(cluster, this::deletion));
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
    ListMultimap<KeyDifference.Kind, String> first = ArrayListMultimap.create();
    Consumer<KeyDifference> naming =
        difference -> {
          if (first.get(difference.kind()).size() < MOST_NAMED) {
            first.put(difference.kind(), Formats.key(difference.key()));
          }
        };
    KeyRestoreReport report = restore(naming, runner::progress, shownInPreview -> {}).run().keys();
    remainder = remainderOf(report, first);
    return "From revision "
        + Formats.number(point.moment().revision())
        + ": "
        + Formats.number(report.created())
        + " created, "
        + Formats.number(report.overwritten())
        + " overwritten, "
        + Formats.number(report.deleted())
        + " deleted.";
  }

  private static Remainder remainderOf(
      KeyRestoreReport report, ListMultimap<KeyDifference.Kind, String> first) {
    List<String> missing = new ArrayList<>();
    List<String> next = new ArrayList<>();
    if (report.kept() > 0) {
      missing.add(
          describe(
              report.kept(), "kept with a newer value", first.get(KeyDifference.Kind.CHANGED)));
      next.add("to change the kept keys back too, go back and check 'Also overwrite'");
    }
    if (report.leased() > 0) {
      missing.add(
          describe(
              report.leased(), "skipped because of a lease", first.get(KeyDifference.Kind.LEASED)));
      next.add("keys with a lease return when their clients write them again");
    }
    if (report.raced() > 0) {
      missing.add(Formats.count(report.raced(), "key") + " skipped because of concurrent changes");
      next.add("repeat this to compare the keys that changed meanwhile");
    }
    return new Remainder(missing, next);
  }

  private static String describe(long keys, String why, List<String> first) {
    return Formats.count(keys, "key")
        + " "
        + why
        + ": "
        + String.join(", ", first)
        + (keys > first.size() ? ", …" : "");
  }

  @Override
  public Remainder remainder() {
    return remainder;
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
    Moment moment = point.moment();
    Restore source =
        point.undoesDeletion()
            ? Restore.from(repository(moment.lineage())).at(moment.revision())
            : Restore.from(
                RestoreSource.of(
                    moment.label(),
                    cluster.repository().source(moment.lineage()).at(moment.revision())));
    PartialRestore restore =
        source
            .reportingTo(listener)
            .keys(selection)
            .into(cluster.connection())
            .withRules(rules)
            .spoolingTo(spoolDirectory);
    return point.undoesDeletion() ? restore.undoingDeletionAfter(moment.revision()) : restore;
  }
}
