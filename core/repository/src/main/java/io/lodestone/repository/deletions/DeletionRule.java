package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import java.util.List;
import java.util.function.Predicate;

/**
 * The thresholds of a mass deletion. Immutable.
 *
 * @param percent the share of a group of keys that must be gone
 * @param atLeast the fewest keys that must be gone
 * @param ignored the prefixes that do not count, as {@code KeyText} writes them
 */
public record DeletionRule(int percent, long atLeast, List<String> ignored) {
  public static final DeletionRule DEFAULT = new DeletionRule(25, 20, List.of());

  /** An empty namespace has three: itself, its service account, and the cluster's certificate. */
  private static final int FEWEST_OF_NAMESPACE = 4;

  private static final int DEEP_PREFIX_FACTOR = 5;

  public DeletionRule {
    ignored = List.copyOf(ignored);
  }

  Predicate<ByteString> countedKeys() {
    List<ByteString> prefixes = ignored.stream().map(KeyText::parse).toList();
    return key -> prefixes.stream().noneMatch(key::startsWith);
  }

  /** The fewest keys of a group that make a mass deletion. */
  long fewest(KeyGroup group) {
    return switch (group.kind()) {
      case NAMESPACE -> FEWEST_OF_NAMESPACE;
      case DEEP_PREFIX -> DEEP_PREFIX_FACTOR * atLeast;
      case ALL, PREFIX, KUBERNETES_TYPE -> atLeast;
    };
  }

  /** Whether it is a mass deletion if a group loses so many {@code of} its keys. */
  boolean isMass(KeyGroup group, long keys, long of) {
    return keys >= fewest(group) && keys * 100 >= of * percent;
  }
}
