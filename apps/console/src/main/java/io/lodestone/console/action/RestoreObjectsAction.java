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
import io.lodestone.console.text.ShellCommand;
import io.lodestone.kubernetes.apply.DryRun;
import io.lodestone.kubernetes.apply.ObjectOutcome;
import io.lodestone.kubernetes.apply.ObjectOutcome.RestoreAction;
import io.lodestone.kubernetes.apply.ObjectRestore;
import io.lodestone.kubernetes.apply.ObjectRestoreResult;
import io.lodestone.kubernetes.backup.SelectedObjects;
import io.lodestone.kubernetes.client.ApiServerClient;
import io.lodestone.kubernetes.client.Kubeconfig;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.kubernetes.resource.LabelSelector;
import io.lodestone.kubernetes.resource.ObjectQuery;
import io.lodestone.repository.LineageResolver;
import io.lodestone.repository.RecoveryTarget;
import io.lodestone.repository.deletions.Deletion;
import io.lodestone.repository.deletions.DeletionChoice;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Creates Kubernetes objects of a backup through the API server, as {@code restore objects} does.
 * The parameter {@code objects} names them as kubectl does. Or {@code key} names one object, or a
 * folder of one type.
 */
final class RestoreObjectsAction implements Action {
  private final Cluster cluster;
  private final Path spool;
  private final KubernetesConfig kubernetes;
  private final ObjectQuery query;
  private final boolean overwrite;
  private final RestorePoint point;

  RestoreObjectsAction(Cluster cluster, Parameters parameters, Path spool) throws IOException {
    this.cluster = cluster;
    this.spool = spool;
    this.kubernetes = cluster.config().kubernetes();
    this.query = query(cluster, parameters);
    this.overwrite = parameters.flag("overwrite");
    this.point = RestorePoint.of(cluster, parameters, this::deletion);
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

  private Optional<Deletion> deletion(LineageResolver resolver, RecoveryTarget target)
      throws IOException {
    try (SelectedObjects found =
        KubernetesKeys.source(cluster, resolver, spool).toRestore(query, target)) {
      return found.deletions().stream().findFirst();
    }
  }

  @Override
  public String title() {
    return "Bring back objects " + point.label();
  }

  @Override
  public Map<String, String> chosenParameters() {
    return point.pinned();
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
    ShellCommand command =
        CommandLines.onRepository("restore objects", cluster, point.moment().lineage())
            .option("--at", point.forCommand(cluster, this::deletion))
            .words(arguments().toArray(String[]::new));
    if (overwrite) {
      command.words("--overwrite");
    }
    if (!kubernetes.layout().equals(KeyLayout.DEFAULT)) {
      command.option("--etcd-prefix", kubernetes.layout().prefix());
    }
    String how =
        "Writes through the API server, never directly to etcd, and deletes nothing. Data in volumes is not restored.";
    List<String> warnings = new ArrayList<>();
    try (SelectedObjects selected = select(warnings::add)) {
      List<String> notes = point.notes(cluster, warnings);
      if (kubernetes.kubeconfig().isEmpty()) {
        return ActionPlan.of(how).withNotes(notes).withCommand(command);
      }
      ObjectOutcomes outcomes = new ObjectOutcomes();
      ObjectRestore restore = restore(selected, outcomes::add);
      requireFound(restore.preview(restore.plan(), DryRun.SERVER).result());
      return ActionPlan.of("Result of a server-side dry run: " + outcomes.summary() + ".", how)
          .withNotes(notes)
          .withItems(outcomes.first(), outcomes.total())
          .withCommand(command.option("--kubeconfig", kubernetes.kubeconfig().get()));
    }
  }

  @Override
  public String run(JobRunner runner) throws IOException, InterruptedException {
    ObjectOutcomes outcomes = new ObjectOutcomes();
    try (SelectedObjects selected = select(shownInPreview -> {})) {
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
    return "From revision "
        + Formats.number(point.moment().revision())
        + ": "
        + outcomes.summary()
        + ".";
  }

  private SelectedObjects select(Consumer<String> warnings) throws IOException {
    SelectedObjects.Source source =
        KubernetesKeys.source(cluster, cluster.resolver(point.lineage(), warnings), spool);
    long revision = point.moment().revision();
    if (!point.undoesDeletion()) {
      return source.toRestore(query, RecoveryTarget.of(revision));
    }
    return source
        .before(query, DeletionChoice.after(revision))
        .orElseThrow(
            () ->
                RequestException.notFound(
                    "the backup has no deletion of " + subject() + " after revision " + revision,
                    "choose a revision or a time instead"));
  }

  private ObjectRestore restore(SelectedObjects selected, Consumer<ObjectOutcome> progress) {
    Kubeconfig kubeconfig =
        Kubeconfig.read(List.of(kubernetes.kubeconfig().orElseThrow()), Optional.empty());
    return new ObjectRestore(selected, ApiServerClient.connect(kubeconfig), overwrite, progress);
  }

  private void requireFound(ObjectRestoreResult result) {
    if (result.counts().isEmpty()) {
      throw RequestException.notFound(
          "the backup has no " + subject() + " at " + point.moment().label(),
          "choose an earlier point in time");
    }
  }
}
