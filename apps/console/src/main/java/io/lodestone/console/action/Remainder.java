package io.lodestone.console.action;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What an action has left undone. Immutable.
 *
 * @param missing sentences on what a restore has not brought back
 * @param next what a person must still do
 */
@NullMarked
public record Remainder(List<String> missing, List<String> next) {
  static final Remainder NONE = new Remainder(List.of(), List.of());

  public Remainder {
    missing = List.copyOf(missing);
    next = List.copyOf(next);
  }
}
