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
 */
public record KeyGroup(Kind kind, ByteString name) {
  static final KeyGroup ALL = new KeyGroup(Kind.ALL, ByteString.EMPTY);

  private static final String REGISTRY = "/registry/";
  private static final String NAMESPACES = "namespaces";
  private static final String DEFINITIONS = "apiextensions.k8s.io/customresourcedefinitions";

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

  /** The groups of a key; none if its deletion does not count. */
  static List<KeyGroup> of(ByteString key) {
    String text = text(key);
    if (text.startsWith(REGISTRY)) {
      return ofKubernetes(text);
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

  private static List<KeyGroup> ofKubernetes(String key) {
    String type = type(key);
    if (TRANSIENT.contains(type)) {
      return List.of();
    }
    List<KeyGroup> groups = new ArrayList<>(List.of(ALL));
    groups.add(group(Kind.KUBERNETES_TYPE, REGISTRY + type + "/"));
    String rest = key.substring(Math.min(key.length(), REGISTRY.length() + type.length() + 1));
    if (type.equals(NAMESPACES)) {
      groups.add(group(Kind.NAMESPACE, rest));
    } else if (rest.contains("/")) {
      groups.add(group(Kind.NAMESPACE, rest.substring(0, rest.indexOf('/'))));
    }
    return groups;
  }

  /** A type has one segment, or two if the first is an API group or {@code services}. */
  private static String type(String key) {
    List<String> parts = Splitter.on('/').limit(3).splitToList(key.substring(REGISTRY.length()));
    boolean grouped = parts.get(0).contains(".") || parts.get(0).equals("services");
    return grouped && parts.size() > 1 ? parts.get(0) + "/" + parts.get(1) : parts.get(0);
  }

  /** Whether Kubernetes marks the object of this key by an update before it deletes it. */
  static boolean isKubernetes(ByteString key) {
    return text(key).startsWith(REGISTRY);
  }

  /** The key of the object with whose deletion Kubernetes deletes this group. */
  Optional<ByteString> owner() {
    String prefix = text(name);
    if (kind == Kind.NAMESPACE) {
      return Optional.of(bytes(REGISTRY + NAMESPACES + "/" + prefix));
    }
    if (kind != Kind.KUBERNETES_TYPE) {
      return Optional.empty();
    }
    List<String> type = Splitter.on('/').splitToList(type(prefix));
    return type.size() < 2
        ? Optional.empty()
        : Optional.of(bytes(REGISTRY + DEFINITIONS + "/" + type.get(1) + "." + type.get(0)));
  }

  /** For a type, its name as kubectl takes it, as in {@code certificates.cert-manager.io}. */
  String resource() {
    String type = type(text(name));
    return switch (type) {
      case "services/specs" -> "services";
      case "controllers" -> "replicationcontrollers";
      case "ingress" -> "ingresses";
      default -> String.join(".", Lists.reverse(Splitter.on('/').splitToList(type)));
    };
  }

  private static KeyGroup group(Kind kind, String name) {
    return new KeyGroup(kind, bytes(name));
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
