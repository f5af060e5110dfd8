package io.lodestone.kubernetes.resource;

import java.util.List;

/**
 * A resource of the Kubernetes API, as {@code kubectl api-resources} lists it. Immutable.
 *
 * @param group empty for the core group
 * @param kind empty for a custom resource whose definition was not read
 * @param aliases short names, and the singular if it is not the kind
 * @param categories names for several types, such as {@code all}
 * @param keyPath where its objects are stored, below the etcd prefix
 */
public record ResourceType(
    String group,
    String plural,
    String kind,
    boolean namespaced,
    List<String> aliases,
    List<String> categories,
    String keyPath) {
  public ResourceType {
    aliases = List.copyOf(aliases);
    categories = List.copyOf(categories);
  }

  /** A custom resource, as far as a key tells. */
  static ResourceType custom(String group, String plural, boolean namespaced) {
    return new ResourceType(
        group, plural, "", namespaced, List.of(), List.of(), group + "/" + plural);
  }

  public boolean isCustom() {
    return BuiltInTypes.storedAt(keyPath).isEmpty();
  }

  /**
   * Such as {@code pods} or {@code deployments.apps}; also the name of a custom one's definition.
   */
  public String qualifiedName() {
    return group.isEmpty() ? plural : plural + "." + group;
  }

  /** The CustomResourceDefinition that defines this type, if it is a custom one. */
  public ObjectRef definition() {
    return new ObjectRef(BuiltInTypes.DEFINITIONS, "", qualifiedName());
  }

  public String apiVersion(String version) {
    return group.isEmpty() ? version : group + "/" + version;
  }

  /** Whether kubectl takes this name, in lower case and without a group, for the type. */
  boolean hasName(String name) {
    return plural.equals(name) || kind.equalsIgnoreCase(name) || aliases.contains(name);
  }
}
