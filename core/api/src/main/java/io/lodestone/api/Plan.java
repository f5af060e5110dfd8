package io.lodestone.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What an {@link Operation} would change. A plan is immutable, and holds nothing that can write.
 */
@NullMarked
public interface Plan {
  /** Returns all that the operation may change. Empty if there is nothing to do. */
  List<Target> targets();

  /** Returns the harms that the operation cannot avoid. */
  default List<Harm> harms() {
    return List.of();
  }

  /** A plan that says no more than this. */
  record Simple(List<Target> targets, List<Harm> harms) implements Plan {
    public Simple {
      targets = List.copyOf(targets);
      harms = List.copyOf(harms);
    }

    public Simple(Target target) {
      this(List.of(target), List.of());
    }
  }
}
