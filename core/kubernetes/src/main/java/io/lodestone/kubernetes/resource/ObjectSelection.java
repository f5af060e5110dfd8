package io.lodestone.kubernetes.resource;

import io.lodestone.api.KeyRange;
import java.util.List;
import java.util.Optional;

/**
 * An {@link ObjectQuery} whose types were looked up: the objects that match any pattern. Immutable.
 */
public record ObjectSelection(List<ObjectPattern> patterns, LabelSelector selector) {
  public ObjectSelection {
    patterns = List.copyOf(patterns);
  }

  /**
   * Matches objects by type, namespace and name. Whichever of them is empty matches all.
   *
   * @param version the API version to show; empty for the one that kubectl would choose
   */
  public record ObjectPattern(
      Optional<ResourceType> type, Optional<String> version, String namespace, String name) {
    public static ObjectPattern everythingIn(String namespace) {
      return new ObjectPattern(Optional.empty(), Optional.empty(), namespace, "");
    }

    public static ObjectPattern of(ObjectRef object) {
      return new ObjectPattern(
          Optional.of(object.type()), Optional.empty(), object.namespace(), object.name());
    }

    /** The object, if the pattern names exactly one. */
    public Optional<ObjectRef> exact() {
      return type.filter(known -> !name.isEmpty() && known.namespaced() != namespace.isEmpty())
          .map(known -> new ObjectRef(known, namespace, name));
    }

    boolean matches(ObjectRef object) {
      return type.map(wanted -> wanted.keyPath().equals(object.type().keyPath())).orElse(true)
          && (namespace.isEmpty() || namespace.equals(object.namespace()))
          && (name.isEmpty() || name.equals(object.name()));
    }
  }

  /** The objects that are named one by one. */
  public List<ObjectRef> named() {
    return patterns.stream().flatMap(pattern -> pattern.exact().stream()).toList();
  }

  /** Whether all objects are named one by one, so that their keys are known. */
  public boolean isExact() {
    return named().size() == patterns.size();
  }

  /** The first pattern that matches. */
  public Optional<ObjectPattern> patternOf(ObjectRef object) {
    return patterns.stream().filter(pattern -> pattern.matches(object)).findFirst();
  }

  /** Whether the object's type was asked for, and not only everything in some place. */
  public boolean namesTypeOf(ObjectRef object) {
    return patterns.stream()
        .anyMatch(pattern -> pattern.type.isPresent() && pattern.matches(object));
  }

  /** A range that has all matching keys. */
  public KeyRange range(KeyLayout layout) {
    ObjectPattern first = patterns.get(0);
    return patterns.size() == 1 && first.type.isPresent()
        ? layout.range(first.type.get(), first.namespace)
        : layout.all();
  }
}
