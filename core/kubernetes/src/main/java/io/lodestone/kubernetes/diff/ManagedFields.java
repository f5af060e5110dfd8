package io.lodestone.kubernetes.diff;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.protobuf.ByteString;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.kubernetes.diff.FieldChange.FieldAuthor;
import io.lodestone.kubernetes.diff.FieldPath.PathStep;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads from {@code metadata.managedFields} which field manager made a change. A write gives its
 * manager the fields that it has changed. Nobody owns a removed field, and a manager that only
 * removes fields may leave no trace.
 */
final class ManagedFields {
  private ManagedFields() {}

  /** The manager that owns a changed field, with the time of its last write to the object. */
  static FieldAuthor owner(FieldChange change, JsonNode after) {
    // Only a later apply of the same value shares a field, so the earliest owner has changed it.
    return entries(after)
        .filter(entry -> change.after().isPresent() && owns(entry, change.path()))
        .min(Comparator.comparing(entry -> entry.path("time").asText()))
        .map(ManagedFields::author)
        .orElse(FieldAuthor.UNKNOWN);
  }

  /**
   * The manager of the one write between two versions, if exactly one entry is new or has a new
   * time.
   */
  static FieldAuthor writer(JsonNode before, JsonNode after) {
    List<FieldAuthor> known = entries(before).map(ManagedFields::author).toList();
    List<FieldAuthor> touched =
        entries(after)
            .map(ManagedFields::author)
            .filter(author -> !known.contains(author))
            .toList();
    return touched.size() == 1 ? touched.get(0) : FieldAuthor.UNKNOWN;
  }

  private static Stream<JsonNode> entries(JsonNode object) {
    return object.path("metadata").path("managedFields").valueStream();
  }

  private static FieldAuthor author(JsonNode entry) {
    return new FieldAuthor(
        Optional.ofNullable(entry.path("manager").textValue()),
        time(entry.path("time").asText()),
        Optional.empty());
  }

  private static Optional<Instant> time(String text) {
    try {
      return Optional.of(Instant.parse(text));
    } catch (DateTimeException e) {
      return Optional.empty(); // a write through /scale has no time
    }
  }

  /** Follows a path through a set of fields. An empty set stands for an atomic value. */
  private static boolean owns(JsonNode entry, FieldPath path) {
    JsonNode set = entry.path("fieldsV1");
    for (PathStep step : path.steps()) {
      set =
          step.element().isPresent()
              ? elementSet(set, step.element().get())
              : set.path("f:" + step.name());
      if (set.isEmpty()) {
        break;
      }
    }
    return set.isObject();
  }

  /** The set of a list's element, whose name is its key fields: {@code k:{"name":"web"}}. */
  private static JsonNode elementSet(JsonNode list, JsonNode element) {
    return list.propertyStream()
        .filter(set -> set.getKey().startsWith("k:") && hasKey(element, set.getKey().substring(2)))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  private static boolean hasKey(JsonNode element, String key) {
    try {
      return JsonTrees.parse(ByteString.copyFromUtf8(key))
          .propertyStream()
          .allMatch(field -> field.getValue().equals(element.get(field.getKey())));
    } catch (IOException e) {
      return false; // a malformed key names no element
    }
  }
}
