package io.lodestone.restore.machine;

import io.lodestone.api.Shortfall;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * What a step has changed beyond its plan, or has left undone. Travels as JSON. Immutable.
 *
 * @param hint what a person has to do; empty if the step is done
 */
@NullMarked
public record Remark(String text, Optional<String> hint) {
  public static Remark fact(String text) {
    return new Remark(text, Optional.empty());
  }

  public static Remark undone(String text, String hint) {
    return new Remark(text, Optional.of(hint));
  }

  public void reportTo(Consumer<String> facts, Consumer<Shortfall> shortfalls) {
    hint.ifPresentOrElse(
        step -> shortfalls.accept(new Shortfall(text, step)), () -> facts.accept(text));
  }
}
