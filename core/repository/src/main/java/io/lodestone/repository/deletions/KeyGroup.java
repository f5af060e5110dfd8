package io.lodestone.repository.deletions;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Keys that are likely to be deleted together, and to be wanted back together. Immutable.
 *
 * @param name the prefix of the keys; for a namespace, its name
 * @param etcdPrefix the {@code --etcd-prefix} of a type or a namespace; otherwise empty
 */
public record KeyGroup(Kind kind, ByteString name, String etcdPrefix) {
  static final KeyGroup ALL = new KeyGroup(Kind.ALL, ByteString.EMPTY, "");

  static final String REGISTRY = "/registry/";

  /** Where OpenShift keeps its own kinds, such as routes. */
  static final String OPENSHIFT_KINDS = "/openshift.io/";

  /** Where OpenShift keeps the kinds of Kubernetes, including all namespaces. */
  private static final String OPENSHIFT_REGISTRY = "/kubernetes.io/";

  /**
   * Fixed, and not learned from the API servers' leases: a replay that begins just before a
   * deletion has seen none of those, and must still find the same incident as the agent.
   */
  static final List<String> ETCD_PREFIXES = List.of(REGISTRY, OPENSHIFT_REGISTRY, OPENSHIFT_KINDS);

  private static final Set<String> TYPE_DIRECTORIES = Set.of("services", "oauth");
  static final String NAMESPACES = "namespaces";
  static final String DEFINITIONS = "apiextensions.k8s.io/customresourcedefinitions";

  /** More than any prefix, type and namespace have together. */
  private static final int EXAMINED_BYTES = 512;

  /** What Kubernetes creates and deletes by itself, and would create again. */
  private static final Set<String> TRANSIENT =
      Set.of(
          "events",
          "pods",
          "replicasets",
          "controllerrevisions",
          "jobs",
          "services/endpoints",
          "endpointslices",
          "leases",
          "masterleases",
          "peerserverleases",
          "minions",
          "csinodes",
          "csistoragecapacities",
          "volumeattachments",
          "certificatesigningrequests",
          "ipaddresses",
          "resourceclaims",
          "resourceslices",
          "cilium.io/ciliumendpoints",
          "cilium.io/ciliumidentities",
          "cilium.io/ciliumnodes");

  /** From the widest to the narrowest. */
  public enum Kind {
    ALL,
    PREFIX,
    /** A prefix of two segments, which may well be that of one record of an application. */
    DEEP_PREFIX,
    KUBERNETES_TYPE,
    NAMESPACE
  }

  /** The groups of a key, if Kubernetes uses these prefixes; none if it does not count. */
  static List<KeyGroup> of(ByteString key, List<String> etcdPrefixes) {
    String text = text(key);
    Optional<String> etcdPrefix = etcdPrefixes.stream().filter(text::startsWith).findFirst();
    if (etcdPrefix.isPresent()) {
      return ofKubernetes(etcdPrefix.get(), text);
    }
    List<KeyGroup> groups = new ArrayList<>(List.of(ALL));
    int first = text.indexOf('/', 1);
    if (first > 0) {
      groups.add(group(Kind.PREFIX, text.substring(0, first + 1)));
      int second = text.indexOf('/', first + 1);
      if (second > 0) {
        groups.add(group(Kind.DEEP_PREFIX, text.substring(0, second + 1)));
      }
    }
    return groups;
  }

  private static List<KeyGroup> ofKubernetes(String etcdPrefix, String key) {
    String type = type(etcdPrefix, key);
    if (TRANSIENT.contains(type)) {
      return List.of();
    }
    List<KeyGroup> groups = new ArrayList<>(List.of(ALL));
    String namespacePrefix = etcdPrefix;
    if (etcdPrefix.equals(OPENSHIFT_KINDS)) {
      // These keys are too few for ALL to notice the loss of all of them.
      groups.add(group(Kind.PREFIX, etcdPrefix));
      namespacePrefix = OPENSHIFT_REGISTRY;
    }
    groups.add(new KeyGroup(Kind.KUBERNETES_TYPE, bytes(etcdPrefix + type + "/"), etcdPrefix));
    String rest = key.substring(Math.min(key.length(), etcdPrefix.length() + type.length() + 1));
    int end = type.equals(NAMESPACES) ? rest.length() : rest.indexOf('/');
    if (end >= 0) {
      groups.add(new KeyGroup(Kind.NAMESPACE, bytes(rest.substring(0, end)), namespacePrefix));
    }
    return groups;
  }

  /** A type has one segment, or two if the first is an API group or a directory of types. */
  private static String type(String etcdPrefix, String key) {
    List<String> parts = Splitter.on('/').limit(3).splitToList(key.substring(etcdPrefix.length()));
    boolean grouped = parts.get(0).contains(".") || TYPE_DIRECTORIES.contains(parts.get(0));
    return grouped && parts.size() > 1 ? parts.get(0) + "/" + parts.get(1) : parts.get(0);
  }

  boolean isOfObjects() {
    return kind == Kind.NAMESPACE || kind == Kind.KUBERNETES_TYPE;
  }

  /** The type that a CRD of this name defines. */
  static KeyGroup ofDefinition(ByteString name, String etcdPrefix) {
    List<String> type = Lists.reverse(Splitter.on('.').limit(2).splitToList(text(name)));
    return new KeyGroup(
        Kind.KUBERNETES_TYPE, bytes(etcdPrefix + String.join("/", type) + "/"), etcdPrefix);
  }

  /** The key of the object with whose deletion Kubernetes deletes this group. */
  Optional<ByteString> owner() {
    String prefix = text(name);
    if (kind == Kind.NAMESPACE) {
      return Optional.of(bytes(etcdPrefix + NAMESPACES + "/" + prefix));
    }
    if (kind != Kind.KUBERNETES_TYPE) {
      return Optional.empty();
    }
    List<String> type = Splitter.on('/').splitToList(type(etcdPrefix, prefix));
    return type.size() < 2
        ? Optional.empty()
        : Optional.of(bytes(etcdPrefix + DEFINITIONS + "/" + type.get(1) + "." + type.get(0)));
  }

  /** For a type, its name as kubectl takes it, as in {@code certificates.cert-manager.io}. */
  public String resource() {
    String type = type(etcdPrefix, text(name));
    return switch (type) {
      case "services/specs" -> "services";
      case "controllers" -> "replicationcontrollers";
      case "ingress" -> "ingresses";
      default -> String.join(".", Lists.reverse(Splitter.on('/').splitToList(type)));
    };
  }

  private static KeyGroup group(Kind kind, String name) {
    return new KeyGroup(kind, bytes(name), "");
  }

  /** A character for each byte, so that any key survives the way back. */
  private static String text(ByteString key) {
    return key.substring(0, Math.min(key.size(), EXAMINED_BYTES))
        .toString(StandardCharsets.ISO_8859_1);
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
  }
}
