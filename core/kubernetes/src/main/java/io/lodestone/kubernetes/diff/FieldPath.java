package io.lodestone.kubernetes.diff;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The place of a value in an object, such as {@code spec.containers[name=web].image}. Immutable.
 *
 * @param steps from the object's root on
 */
public record FieldPath(List<PathStep> steps) {
  static final FieldPath ROOT = new FieldPath(List.of());
  private static final Pattern SIMPLE_NAME = Pattern.compile("[\\w-]+");

  /**
   * One field, or one element of a list.
   *
   * @param name the field's name; for an element, its index or {@code key=value}
   * @param element the element itself; empty for a field
   */
  public record PathStep(String name, Optional<JsonNode> element) {}

  FieldPath field(String name) {
    return with(new PathStep(name, Optional.empty()));
  }

  FieldPath element(String name, JsonNode element) {
    return with(new PathStep(name, Optional.of(element)));
  }

  private FieldPath with(PathStep step) {
    return new FieldPath(Stream.concat(steps.stream(), Stream.of(step)).toList());
  }

  public List<String> names() {
    return steps.stream().map(PathStep::name).toList();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    for (PathStep step : steps) {
      if (step.element.isPresent()) {
        text.append('[').append(step.name).append(']');
      } else if (SIMPLE_NAME.matcher(step.name).matches()) {
        text.append(text.isEmpty() ? "" : ".").append(step.name);
      } else {
        text.append('[').append(TextNode.valueOf(step.name)).append(']');
      }
    }
    return text.toString();
  }
}
