package io.lodestone.kubernetes.resource;

/**
 * Identifies one object. Immutable.
 *
 * @param namespace empty if the type is cluster-scoped
 */
public record ObjectRef(ResourceType type, String namespace, String name) {
  /** Such as {@code deployments.apps/web}, which kubectl and this program both accept. */
  public String typeAndName() {
    return type.qualifiedName() + "/" + name;
  }

  /** Such as {@code deployments.apps in shop}. */
  public String typeAndNamespace() {
    return type.qualifiedName() + (namespace.isEmpty() ? "" : " in " + namespace);
  }

  @Override
  public String toString() {
    return typeAndName() + (namespace.isEmpty() ? "" : " in namespace " + namespace);
  }
}
