package io.lodestone.console.action;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.console.action.ActionPlan.Item;
import io.lodestone.console.config.ClusterConfig.KubernetesConfig;
import io.lodestone.console.keys.KeyReader;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.request.RequestException;
import io.lodestone.console.text.Formats;
import io.lodestone.console.text.ShellCommand;
import io.lodestone.kubernetes.apply.ApplyPlan;
import io.lodestone.kubernetes.apply.DryRun;
import io.lodestone.kubernetes.apply.ObjectOutcome;
import io.lodestone.kubernetes.apply.ObjectOutcome.RestoreAction;
import io.lodestone.kubernetes.apply.ObjectRestore;
import io.lodestone.kubernetes.backup.ClusterObjects;
import io.lodestone.kubernetes.backup.KubernetesBackup;
import io.lodestone.kubernetes.client.ApiServerClient;
import io.lodestone.kubernetes.client.Kubeconfig;
import io.lodestone.kubernetes.resource.BuiltInTypes;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.kubernetes.resource.LabelSelector;
import io.lodestone.kubernetes.resource.ObjectQuery;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.repository.BackupContents;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates Kubernetes objects of a backup through the API server, as {@code restore objects} does.
 * The parameter {@code key} names one object, or a folder of one type. A namespace stands for
 * everything in it.
 */
final class RestoreObjectsAction implements Action {
  private final Cluster cluster;
  private final Moment moment;
  private final KeyReader keys;
  private final KubernetesConfig kubernetes;
  private final ObjectQuery query;
  private final boolean overwrite;

  RestoreObjectsAction(Cluster cluster, Moment moment, Parameters parameters, KeyReader keys) {
    this.cluster = cluster;
    this.moment = moment;
    this.keys = keys;
    this.kubernetes = cluster.config().kubernetes();
    this.query = query(kubernetes.layout(), parameters.key("key"));
    this.overwrite = parameters.flag("overwrite");
  }

  private static ObjectQuery query(KeyLayout layout, ByteString key) {
    boolean folder = key.endsWith(ByteString.copyFromUtf8("/"));
    // A folder is parsed as the key of an object in it, or in one of its namespaces.
    ObjectRef ref =
        (folder ? Stream.of("*", "*/*") : Stream.of(""))
            .flatMap(rest -> layout.parse(key.concat(ByteString.copyFromUtf8(rest))).stream())
            .filter(found -> !found.type().plural().equals("*"))
            .findFirst()
            .orElseThrow(
                () ->
                    RequestException.invalid(
                        Formats.key(key)
                            + " is neither a Kubernetes object nor the folder of one type",
                        "choose an object or a type; a namespace brings back everything in it"));
    Optional<String> namespace =
        Optional.of(ref.namespace()).filter(name -> !name.isEmpty() && !name.equals("*"));
    return new ObjectQuery(
        List.of(folder ? ref.type().qualifiedName() : ref.typeAndName()),
        namespace,
        folder && namespace.isEmpty(),
        !folder && ref.type().equals(BuiltInTypes.NAMESPACES),
        LabelSelector.EVERYTHING);
  }

  @Override
  public String title() {
    return "Bring back objects as of " + moment.label();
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
            "The console has a kubeconfig for this cluster",
            "add one to its settings, or run the command below"));
  }

  @Override
  public ActionPlan plan() throws IOException {
    ShellCommand command =
        CommandLines.onRepository("restore objects", cluster, moment.lineage())
            .option("--at", moment.revision())
            .words(arguments().toArray(String[]::new));
    if (overwrite) {
      command.words("--overwrite");
    }
    if (!kubernetes.layout().equals(KeyLayout.DEFAULT)) {
      command.option("--etcd-prefix", kubernetes.layout().prefix());
    }
    String how =
        "Writes through the API server, never directly to etcd, and deletes nothing. Data in volumes is not restored.";
    if (kubernetes.kubeconfig().isEmpty()) {
      return ActionPlan.of(how).withCommand(command);
    }
    Outcomes outcomes = restore(DryRun.SERVER, text -> {});
    return ActionPlan.of("Result of a server-side dry run: " + outcomes.summary() + ".", how)
        .withItems(outcomes.first)
        .withCommand(command.option("--kubeconfig", kubernetes.kubeconfig().get()));
  }

  @Override
  public String run(Consumer<String> progress) throws IOException {
    Outcomes outcomes = restore(DryRun.NONE, progress);
    if (outcomes.firstFailure.isPresent()) {
      throw new LodestoneException(
          outcomes.summary() + "; " + outcomes.firstFailure.get(),
          "fix the errors listed in the plan, then run this again");
    }
    return "From revision " + Formats.number(moment.revision()) + ": " + outcomes.summary() + ".";
  }

  private Outcomes restore(DryRun dryRun, Consumer<String> progress) throws IOException {
    Kubeconfig kubeconfig =
        Kubeconfig.read(List.of(kubernetes.kubeconfig().orElseThrow()), Optional.empty());
    BackupContents contents = keys.contents(cluster, moment.lineage());
    Outcomes outcomes = new Outcomes();
    try (ClusterObjects objects =
        new KubernetesBackup(contents, kubernetes.layout(), kubernetes.codec())
            .at(contents.at(moment.revision()))) {
      List<ObjectRef> missing =
          new ObjectRestore(ApiServerClient.connect(kubeconfig), dryRun, overwrite)
              .run(
                  new ApplyPlan(objects, query.resolve(objects.customTypes())),
                  outcome -> {
                    outcomes.add(outcome);
                    progress.accept(outcomes.summary());
                  });
      if (!missing.isEmpty() || outcomes.counts.isEmpty()) {
        throw RequestException.notFound(
            "the backup has no " + subject() + " at " + moment.label(),
            "choose an earlier point in time");
      }
    }
    return outcomes;
  }

  /** Counts what happens to the objects, and keeps the first ones. */
  private static final class Outcomes {
    private final Map<RestoreAction, Long> counts = new EnumMap<>(RestoreAction.class);
    private final List<Item> first = new ArrayList<>();
    private Optional<String> firstFailure = Optional.empty();

    void add(ObjectOutcome outcome) {
      counts.merge(outcome.action(), 1L, Long::sum);
      Item item =
          new Item(
              Formats.words(outcome.action()),
              KeyText.visible(outcome.object().toString()),
              KeyText.visible(outcome.note()));
      if (first.size() < ActionPlan.MOST_ITEMS) {
        first.add(item);
      }
      if (outcome.action() == RestoreAction.FAILED && firstFailure.isEmpty()) {
        firstFailure = Optional.of(item.name() + ": " + item.note());
      }
    }

    String summary() {
      return counts.entrySet().stream()
          .map(count -> count.getValue() + " " + Formats.words(count.getKey()))
          .collect(Collectors.joining(", "));
    }
  }
}
