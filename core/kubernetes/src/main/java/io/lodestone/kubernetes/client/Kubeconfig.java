package io.lodestone.kubernetes.client;

import com.google.common.base.Splitter;
import io.lodestone.api.KeyText;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.kubernetes.remedy.ObjectRemedy;
import io.lodestone.settings.InvalidConfigException;
import java.io.File;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The cluster and user of one context of kubectl's configuration. Of several files, the first that
 * has a name defines it. Immutable.
 */
public final class Kubeconfig {
  /** Those that kubeadm, k3s, RKE2 and k0s write for the administrator on a control plane. */
  private static final List<String> ADMIN_FILES =
      List.of(
          "etc/kubernetes/admin.conf",
          "etc/rancher/k3s/k3s.yaml",
          "etc/rancher/rke2/rke2.yaml",
          "var/lib/k0s/pki/admin.conf");

  private final String context;
  private final boolean named;
  private final KubeconfigEntry cluster;
  private final KubeconfigEntry user;
  private final String server;

  private Kubeconfig(String context, boolean named, KubeconfigEntry cluster, KubeconfigEntry user) {
    this.context = context;
    this.named = named;
    this.cluster = cluster;
    this.user = user;
    this.server = url("server", Set.of("https", "http")).toString().replaceFirst("/+$", "");
  }

  /**
   * The files that kubectl would read: those of {@code KUBECONFIG}, or {@code ~/.kube/config}. If
   * there is neither, as under sudo, it is this control plane's own kubeconfig.
   */
  public static List<Path> defaultFiles(Map<String, String> environment) {
    return defaultFiles(environment, Path.of("/"));
  }

  static List<Path> defaultFiles(Map<String, String> environment, Path root) {
    List<String> named =
        Splitter.on(File.pathSeparatorChar)
            .omitEmptyStrings()
            .splitToList(environment.getOrDefault("KUBECONFIG", ""));
    List<String> paths =
        named.isEmpty()
            ? List.of(
                environment.getOrDefault("HOME", System.getProperty("user.home")) + "/.kube/config")
            : named;
    List<Path> files = paths.stream().map(Path::of).filter(Files::exists).toList();
    List<Path> admin = ADMIN_FILES.stream().map(root::resolve).filter(Files::isReadable).toList();
    if (files.isEmpty() && named.isEmpty() && admin.size() == 1) {
      return admin;
    }
    if (files.isEmpty()) {
      throw new InvalidConfigException(
              "there is no kubeconfig at " + String.join(" or ", paths), "specify a kubeconfig")
          .remediedBy(ObjectRemedy.NAME_KUBECONFIG);
    }
    return files;
  }

  /** Reads the named context, or else the current one. */
  public static Kubeconfig read(List<Path> files, Optional<String> context) {
    List<KubeconfigEntry> roots =
        files.stream().map(file -> new KubeconfigEntry(file, JsonTrees.read(file))).toList();
    String name =
        context
            .or(
                () ->
                    roots.stream()
                        .flatMap(root -> root.text("current-context").stream())
                        .findFirst())
            .orElseThrow(
                () ->
                    new InvalidConfigException(
                            files.get(0) + " has no current-context",
                            "is it a kubeconfig? If so, specify a context")
                        .remediedBy(ObjectRemedy.NAME_CONTEXT));
    KubeconfigEntry chosen = find(roots, "context", name);
    return new Kubeconfig(
        name,
        context.isPresent(),
        find(roots, "cluster", chosen.text("cluster").orElse("")),
        chosen
            .text("user")
            .map(user -> find(roots, "user", user))
            .orElse(new KubeconfigEntry(chosen.file(), JsonTrees.object())));
  }

  private static KubeconfigEntry find(List<KubeconfigEntry> roots, String kind, String name) {
    Map<String, KubeconfigEntry> entries = new TreeMap<>();
    for (KubeconfigEntry root : roots) {
      root.fields()
          .path(kind + "s")
          .forEach(
              entry ->
                  entries.putIfAbsent(
                      entry.path("name").asText(),
                      new KubeconfigEntry(root.file(), entry.path(kind))));
    }
    if (!entries.containsKey(name)) {
      throw new InvalidConfigException(
          "the kubeconfig has no " + kind + " '" + name + "'",
          "it has "
              + (entries.isEmpty()
                  ? "none"
                  : KeyText.visible(String.join(", ", entries.keySet()))));
    }
    return entries.get(name);
  }

  public String context() {
    return context;
  }

  /** False if the context is only the current one. */
  public boolean isContextNamed() {
    return named;
  }

  /** The API server's URL, without a slash at its end. */
  public String server() {
    return server;
  }

  KubeconfigEntry cluster() {
    return cluster;
  }

  KubeconfigEntry user() {
    return user;
  }

  Optional<InetSocketAddress> proxy() {
    return cluster
        .text("proxy-url")
        .map(given -> url("proxy-url", Set.of("http")))
        .map(
            proxy ->
                new InetSocketAddress(proxy.getHost(), proxy.getPort() < 0 ? 80 : proxy.getPort()));
  }

  /** What to do if the server cannot be used. */
  String hint() {
    return "check that 'kubectl get namespaces' works with the context "
        + KeyText.visible(context)
        + " of "
        + cluster.file();
  }

  private URI url(String field, Set<String> schemes) {
    String text = cluster.text(field).orElse("").strip();
    try {
      URI url = new URI(text.contains("://") ? text : "https://" + text);
      if (!schemes.contains(String.valueOf(url.getScheme()))
          || url.getHost() == null
          || url.getUserInfo() != null
          || url.getQuery() != null
          || url.getFragment() != null
          || url.getPort() > 65_535) {
        throw new URISyntaxException(
            field,
            "it needs a host, no password or query, and the scheme "
                + String.join(" or ", new TreeSet<>(schemes)));
      }
      return url;
    } catch (URISyntaxException e) {
      throw new InvalidConfigException(
              field + " of " + cluster.file() + " cannot be used: " + e.getReason(),
              "correct it, or let kubectl connect")
          .remediedBy(ObjectRemedy.APPLY_WITH_KUBECTL);
    }
  }
}
