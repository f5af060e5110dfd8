package io.lodestone.repository.deletions;

import java.util.List;

/**
 * The thresholds of a mass deletion. Immutable.
 *
 * @param percent the share of a group of keys that must be gone
 * @param atLeast the fewest keys that must be gone
 * @param ignored the prefixes that do not count, as {@code KeyText} writes them
 */
public record DeletionRule(int percent, long atLeast, List<String> ignored) {
  public static final DeletionRule DEFAULT = new DeletionRule(25, 20, List.of());

  public DeletionRule {
    ignored = List.copyOf(ignored);
  }
}
