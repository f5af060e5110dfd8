package io.lodestone.kubernetes.diff;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.google.common.collect.Sets;
import io.lodestone.kubernetes.diff.FieldChange.FieldAuthor;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the fields that differ between two versions of an object. Elements of lists are matched by
 * a field such as {@code name} if that identifies them, so that one inserted container is one
 * change. Null counts as absent.
 */
public final class FieldDiff {
  private static final List<String> MERGE_KEYS =
      List.of("name", "type", "mountPath", "containerPort", "port", "key", "ip", "host", "path");

  private final Predicate<FieldPath> ignored;
  private final List<FieldChange> changes = new ArrayList<>();

  private FieldDiff(Predicate<FieldPath> ignored) {
    this.ignored = ignored;
  }

  /** The changes, by field name. Nothing at or below an ignored path is compared. */
  public static List<FieldChange> between(
      JsonNode before, JsonNode after, Predicate<FieldPath> ignored) {
    FieldDiff diff = new FieldDiff(ignored);
    diff.compareFields(FieldPath.ROOT, before, after);
    return diff.changes;
  }

  private void compareFields(FieldPath path, JsonNode before, JsonNode after) {
    Set<String> names = new TreeSet<>();
    before.fieldNames().forEachRemaining(names::add);
    after.fieldNames().forEachRemaining(names::add);
    for (String name : names) {
      if (!present(before.path(name)).equals(present(after.path(name)))
          && !ignored.test(path.field(name))) {
        compare(path.field(name), before.path(name), after.path(name));
      }
    }
  }

  private void compare(FieldPath path, JsonNode before, JsonNode after) {
    boolean maps =
        Stream.of(before, after).allMatch(side -> side.isObject() || present(side).isEmpty());
    if (maps && before.size() + after.size() > 0) {
      compareFields(path, before, after);
    } else if (!before.path(0).isObject()
        || !after.path(0).isObject()
        || !compareElements(path, before, after)) {
      add(path, before, after);
    }
  }

  /** Compares two lists of objects; false if their elements cannot be matched. */
  private boolean compareElements(FieldPath path, JsonNode before, JsonNode after) {
    for (String key : MERGE_KEYS) {
      Map<String, JsonNode> old = byKey(before, key);
      Map<String, JsonNode> now = byKey(after, key);
      if (old.size() == before.size()
          && now.size() == after.size()
          && shared(old, now).equals(shared(now, old))) {
        for (String name : Sets.union(now.keySet(), old.keySet())) {
          compareElement(
              path,
              name,
              old.getOrDefault(name, NullNode.instance),
              now.getOrDefault(name, NullNode.instance));
        }
        return true;
      }
    }
    if (before.size() != after.size()) {
      return false;
    }
    for (int i = 0; i < before.size(); i++) {
      compareElement(path, Integer.toString(i), before.get(i), after.get(i));
    }
    return true;
  }

  private void compareElement(FieldPath list, String name, JsonNode before, JsonNode after) {
    FieldPath path = list.element(name, present(after).orElse(before));
    if (before.isObject() && after.isObject()) {
      compareFields(path, before, after);
    } else if (!before.equals(after)) {
      add(path, before, after);
    }
  }

  private static Map<String, JsonNode> byKey(JsonNode list, String key) {
    Map<String, JsonNode> elements = new LinkedHashMap<>();
    list.valueStream()
        .filter(element -> element.path(key).isValueNode())
        .forEach(element -> elements.put(key + "=" + element.get(key).asText(), element));
    return elements;
  }

  /** The keys of both maps, in the order of the first. Order matters, as for init containers. */
  private static List<String> shared(Map<String, JsonNode> first, Map<String, JsonNode> second) {
    return first.keySet().stream().filter(second::containsKey).toList();
  }

  private void add(FieldPath path, JsonNode before, JsonNode after) {
    changes.add(new FieldChange(path, present(before), present(after), FieldAuthor.UNKNOWN));
  }

  private static Optional<JsonNode> present(JsonNode value) {
    return value.isNull() || value.isMissingNode() ? Optional.empty() : Optional.of(value);
  }
}
