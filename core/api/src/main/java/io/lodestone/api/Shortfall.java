package io.lodestone.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A part of an operation that is undone or unproved, although the operation has run to its end. An
 * outcome with a shortfall is no success.
 *
 * @param description what is missing, and why if that is known
 * @param hint what to do next; it names no flag and no command of ours
 * @param remedies what the hint advises
 */
@NullMarked
public record Shortfall(String description, String hint, List<Remedy> remedies) {
  public Shortfall {
    remedies = List.copyOf(remedies);
  }

  public Shortfall(String description, String hint, Remedy... remedies) {
    this(description, hint, List.of(remedies));
  }
}
