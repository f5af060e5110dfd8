package io.lodestone.console.action;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.console.action.ActionPlan.Item;
import io.lodestone.console.keys.KubernetesKeys;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.text.Formats;
import io.lodestone.console.text.ShellCommand;
import io.lodestone.repository.RepositorySource;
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
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Writes the keys below a prefix back into the running cluster, as {@code restore keys} does. */
final class RestorePrefixAction implements Action {
  private final Cluster cluster;
  private final Moment moment;
  private final ByteString prefix;
  private final KeyRestoreRules rules;
  private final Path spoolDirectory;

  RestorePrefixAction(Cluster cluster, Moment moment, Parameters parameters, Path spoolDirectory) {
    this.cluster = cluster;
    this.moment = moment;
    this.prefix = parameters.bytes("prefix");
    this.rules =
        new KeyRestoreRules(parameters.flag("overwrite"), parameters.flag("deleteExtra"), false);
    this.spoolDirectory = spoolDirectory;
  }

  @Override
  public String title() {
    return "Bring back keys as of " + moment.label();
  }

  @Override
  public String subject() {
    return KeyText.of(prefix) + "*";
  }

  @Override
  public List<Condition> conditions() {
    return Stream.concat(
            Stream.of(Condition.hasLeader(cluster)),
            Condition.notOfKubernetes(KubernetesKeys.overlaps(cluster, prefix)))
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
    KeyRestoreReport report = restore(listing, text -> {}).plan().keys();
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
        .withItems(items)
        .withCommand(command());
  }

  private String result(KeyDifference.Kind kind) {
    return switch (kind) {
      case MISSING -> "created";
      case CHANGED -> rules.overwrite() ? "overwritten" : "kept";
      case EXTRA -> rules.deleteExtra() ? "deleted" : "kept";
      case LEASED -> "skipped";
    };
  }

  private ShellCommand command() {
    ShellCommand line =
        CommandLines.onRepository("restore keys", cluster, moment.lineage())
            .option("--at", moment.revision())
            .option("--prefix", KeyText.of(prefix));
    if (rules.overwrite()) {
      line.words("--overwrite");
    }
    if (rules.deleteExtra()) {
      line.words("--delete-extra");
    }
    return CommandLines.withCluster(line, cluster);
  }

  @Override
  public String run(Consumer<String> progress) throws IOException, InterruptedException {
    KeyRestoreReport report = restore(difference -> {}, progress).run().keys();
    return "From revision "
        + Formats.number(moment.revision())
        + ": "
        + Formats.number(report.created())
        + " created, "
        + Formats.number(report.overwritten())
        + " overwritten, "
        + Formats.number(report.deleted())
        + " deleted."
        + (report.raced() > 0
            ? " " + Formats.count(report.raced(), "key") + " skipped because of concurrent changes."
            : "");
  }

  private PartialRestore restore(Consumer<KeyDifference> differences, Consumer<String> progress)
      throws IOException {
    RestoreListener listener =
        new RestoreListener() {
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
    RepositorySource backup = cluster.repository().source(moment.lineage()).at(moment.revision());
    return Restore.from(RestoreSource.of(moment.label(), backup))
        .reportingTo(listener)
        .keys(KeySelection.prefix(prefix))
        .into(cluster.connection())
        .withRules(rules)
        .spoolingTo(spoolDirectory);
  }
}
