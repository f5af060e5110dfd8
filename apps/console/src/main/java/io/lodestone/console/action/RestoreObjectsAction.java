package io.lodestone.console.action;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.console.config.ClusterConfig.KubernetesConfig;
import io.lodestone.console.keys.KubernetesKeys;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.request.RequestException;
import io.lodestone.console.text.Formats;
import io.lodestone.console.text.Link;
import io.lodestone.console.text.ShellCommand;
import io.lodestone.kubernetes.apply.DryRun;
import io.lodestone.kubernetes.apply.ObjectOutcome;
import io.lodestone.kubernetes.apply.ObjectOutcome.RestoreAction;
import io.lodestone.kubernetes.apply.ObjectRestore;
import io.lodestone.kubernetes.apply.ObjectRestorePlan;
import io.lodestone.kubernetes.apply.ObjectRestoreResult;
import io.lodestone.kubernetes.backup.SelectedObjects;
import io.lodestone.kubernetes.client.ApiServerClient;
import io.lodestone.kubernetes.client.Kubeconfig;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.kubernetes.resource.LabelSelector;
import io.lodestone.kubernetes.resource.ObjectQuery;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.repository.deletions.Deletion;
import io.lodestone.repository.deletions.DeletionChoice;
import io.lodestone.repository.source.Undo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Creates Kubernetes objects of a backup through the API server, as {@code restore objects} does.
 * Confined to one thread at a time. The parameter {@code objects} names them as kubectl does. Or
 * {@code key} names one object, or a folder of one type. {@code deletedAt} names an object's
 * deletion by the revision of its end.
 */
final class RestoreObjectsAction implements Action {
  private final Cluster cluster;
  private final Path spool;
  private final KubernetesConfig kubernetes;
  private final ObjectQuery query;
  private final boolean overwrite;
  private final Parameters parameters;
  private RestorePoint point;
  private List<Deletion> undone = List.of();

  RestoreObjectsAction(Cluster cluster, Parameters parameters, Path spool) throws IOException {
    this.cluster = cluster;
    this.spool = spool;
    this.kubernetes = cluster.config().kubernetes();
    this.query = query(cluster, parameters);
    this.overwrite = parameters.flag("overwrite");
    this.parameters = parameters;
    this.point = RestorePoint.of(cluster, parameters);
    Optional<Long> end = parameters.number("deletedAt");
    if (end.isPresent()) {
      this.point = beforeDeletionEndingAt(end.get());
    }
  }

  private static ObjectQuery query(Cluster cluster, Parameters parameters) {
    Optional<String> named = parameters.text("objects");
    if (named.isPresent()) {
      return new ObjectQuery(
          Splitter.on(' ').omitEmptyStrings().splitToList(named.get()),
          parameters.text("namespace"),
          false,
          parameters.flag("all"),
          LabelSelector.EVERYTHING);
    }
    ByteString key = parameters.key("key");
    return KubernetesKeys.query(cluster, key)
        .orElseThrow(
            () ->
                RequestException.invalid(
                    Formats.key(key) + " is neither a Kubernetes object nor the folder of one type",
                    "choose an object or a type; a namespace brings back everything in it"));
  }

  /** An object's key goes last: its deletion may have begun long before, with a mark. */
  private RestorePoint beforeDeletionEndingAt(long revision) throws IOException {
    ObjectQuery alone =
        new ObjectQuery(
            query.arguments(), query.namespace(), false, false, LabelSelector.EVERYTHING);
    try (SelectedObjects found =
        source(shownLater -> {})
            .before(alone, DeletionChoice.LAST.upTo(revision))
            .orElseThrow(
                () ->
                    RequestException.notFound(
                        "the backup has no deletion of "
                            + subject()
                            + " up to revision "
                            + revision,
                        "choose a revision or a time instead"))) {
      return RestorePoint.of(found.lineage(), found.deletions().get(0).undo(), point.warnings());
    }
  }

  @Override
  public String title() {
    return "Bring back objects " + point.label();
  }

  @Override
  public Map<String, String> chosenParameters() {
    Map<String, String> pinned = new HashMap<>(point.pinned(undone));
    pinned.put("deletedAt", "");
    return pinned;
  }

  @Override
  public String subject() {
    return KeyText.visible(String.join(" ", arguments()));
  }

  private List<String> arguments() {
    List<String> words = new ArrayList<>(query.arguments());
    query.namespace().ifPresent(namespace -> words.addAll(List.of("-n", namespace)));
    if (query.allNamespaces()) {
      words.add("-A");
    }
    if (query.withContents()) {
      words.add("--all");
    }
    return words;
  }

  @Override
  public List<Condition> conditions() {
    return List.of(
        new Condition(
            kubernetes.kubeconfig().isPresent(),
            kubernetes.kubeconfig().isPresent()
                ? "The console has a kubeconfig for this cluster"
                : "The console needs a kubeconfig for this cluster",
            "start it with --kubeconfig or add one to its settings, or run the command below"));
  }

  @Override
  public ActionPlan plan() throws IOException {
    String how =
        "Writes through the API server, never directly to etcd, and deletes nothing. Data in volumes is not restored.";
    List<String> warnings = new ArrayList<>();
    try (SelectedObjects selected = select(warnings::add)) {
      if (kubernetes.kubeconfig().isEmpty()) {
        return ActionPlan.of(how).withNotes(point.notes(cluster, warnings)).withCommand(command());
      }
      ObjectOutcomes outcomes = new ObjectOutcomes();
      ObjectRestore restore = restore(selected, outcomes::add);
      ObjectRestorePlan plan = restore.plan();
      ObjectRestoreResult expected = restore.preview(plan, DryRun.SERVER).result();
      requireFound(expected);
      return ActionPlan.of("Result of a server-side dry run: " + outcomes.summary() + ".", how)
          .withNotes(point.notes(cluster, warnings))
          .withItems(outcomes.first(), outcomes.total())
          .withHarms(plan.harms())
          .withPrerequisites(expected.absentOwners().stream().map(this::prerequisite).toList())
          .withCommand(command().option("--kubeconfig", kubernetes.kubeconfig().get()));
    }
  }

  private ActionPlan.Prerequisite prerequisite(ObjectRef owner) {
    return new ActionPlan.Prerequisite(
        KeyText.visible(owner.toString()),
        Link.to("/clusters/" + cluster.name() + "/actions/restore-objects")
            .with("objects", owner.typeAndName())
            .with("all", "true")
            .with("lineage", point.lineage()));
  }

  private ShellCommand command() {
    ShellCommand command = CommandLines.onRepository("restore objects", cluster, point.lineage());
    if (!point.at().isEmpty()) {
      command.option("--at", point.at());
    }
    command.words(arguments().toArray(String[]::new));
    if (overwrite) {
      command.words("--overwrite");
    }
    if (!kubernetes.layout().equals(KeyLayout.DEFAULT)) {
      command.option("--etcd-prefix", kubernetes.layout().prefix());
    }
    return command;
  }

  @Override
  public String run(JobRunner runner) throws IOException, InterruptedException {
    ObjectOutcomes outcomes = new ObjectOutcomes();
    try (SelectedObjects selected = select(shownInPreview -> {})) {
      RestorePoint.requireShown(parameters, undone);
      Consumer<ObjectOutcome> progress =
          outcome -> {
            outcomes.add(outcome);
            outcome.next().map(KeyText::visible).ifPresent(runner::advise);
            runner.progress(outcomes.summary());
          };
      ObjectRestoreResult result = runner.run(restore(selected, progress));
      requireFound(result);
      if (result.count(RestoreAction.KEPT) > 0) {
        runner.advise("to change the kept objects back too, go back and check 'Also overwrite'");
      }
    }
    return "Objects " + point.label() + ": " + outcomes.summary() + ".";
  }

  /** Selects the objects, and takes the point that they have led to. */
  private SelectedObjects select(Consumer<String> warnings) throws IOException {
    SelectedObjects selected = source(warnings).toRestore(query, point.target());
    undone = selected.deletions();
    // Without a point, a second name may stand for objects that were never deleted.
    boolean isOneSet =
        undone.size() == 1 && (query.arguments().size() == 1 || !point.at().isEmpty());
    Optional<Undo> only = isOneSet ? Optional.of(undone.get(0).undo()) : Optional.empty();
    point = point.resolved(selected.lineage(), selected.cluster().state().revision(), undone, only);
    return selected;
  }

  private SelectedObjects.Source source(Consumer<String> warnings) throws IOException {
    // Naming the lineage would hide that a point may be a diverged member's.
    Parameters scope = point.target().revision().isPresent() ? point.inLineage() : parameters;
    return KubernetesKeys.source(cluster, cluster.resolver(scope, warnings), spool);
  }

  private ObjectRestore restore(SelectedObjects selected, Consumer<ObjectOutcome> progress) {
    Kubeconfig kubeconfig =
        Kubeconfig.read(List.of(kubernetes.kubeconfig().orElseThrow()), Optional.empty());
    return new ObjectRestore(selected, ApiServerClient.connect(kubeconfig), overwrite, progress);
  }

  private void requireFound(ObjectRestoreResult result) {
    if (result.counts().isEmpty()) {
      throw RequestException.notFound(
          "the backup has no " + subject() + " " + point.label(),
          "choose an earlier point in time");
    }
  }
}
