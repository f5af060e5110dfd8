package io.lodestone.cli.option;

import io.lodestone.kubernetes.backup.ClusterObjects;
import io.lodestone.kubernetes.resource.LabelSelector;
import io.lodestone.kubernetes.resource.ObjectQuery;
import io.lodestone.settings.InvalidConfigException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that select Kubernetes objects, as kubectl has them. */
public final class ObjectQueryOptions {
  public static final String NAMESPACE_HELP =
      "the namespace of Kubernetes objects; default: default";

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NS",
      description = NAMESPACE_HELP)
  private Optional<String> namespace = Optional.empty();

  @Option(
      names = {"-A", "--all-namespaces"},
      description = "objects in all namespaces")
  private boolean allNamespaces;

  @Option(
      names = {"-l", "--selector"},
      paramLabel = "LABELS",
      description = "only objects with these labels: app=web, 'tier in (a,b)', '!old'")
  private Optional<LabelSelector> selector = Optional.empty();

  @Option(
      names = "--all",
      description =
          "with ns/NAME or -n NAME: the namespace and all its objects; the same with crd/NAME; with -A: the whole cluster")
  private boolean all;

  public boolean isGiven() {
    return namespace.isPresent() || allNamespaces || selector.isPresent() || all;
  }

  /** Without arguments, selects all objects that the options allow. */
  public ObjectQuery query(List<String> arguments) {
    return new ObjectQuery(
        arguments, namespace, allNamespaces, all, selector.orElse(LabelSelector.EVERYTHING));
  }

  /** Like {@link #query}, but all objects must be asked for explicitly. */
  public ObjectQuery explicitQuery(List<String> arguments) {
    if (arguments.isEmpty() && !(all && (namespace.isPresent() || allNamespaces))) {
      throw new InvalidConfigException(
          "no objects were specified",
          "name some, as in deployment/web -n shop, or a whole namespace: ns/shop --all");
    }
    return query(arguments);
  }

  /**
   * Whether an argument that is no key of the backup is meant as {@code TYPE[/NAME]}. Keys of other
   * programs look alike, as {@code services/web} does.
   */
  public static boolean looksLikeObjects(String argument, ClusterObjects cluster) {
    return argument.matches("[A-Za-z][\\w.,-]*(/[^/]+)?")
        && (ObjectQuery.namesBuiltInType(argument) || cluster.hasApiServer());
  }
}
