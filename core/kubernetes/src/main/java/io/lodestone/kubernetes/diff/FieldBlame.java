package io.lodestone.kubernetes.diff;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.kubernetes.diff.FieldChange.FieldAuthor;
import io.lodestone.repository.contents.KeyVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the last write to each changed field, by comparing every version of an object with the one
 * before it. Holds one version in memory. Confined to one thread.
 */
final class FieldBlame {
  private final Map<List<String>, FieldChange> fields = new LinkedHashMap<>();
  private final Map<List<String>, List<List<String>>> fieldsBelow = new HashMap<>();
  private JsonNode previous;

  FieldBlame(JsonNode first, List<FieldChange> changes) {
    previous = first;
    for (FieldChange change : changes) {
      List<String> path = change.path().names();
      fields.put(path, change);
      ancestors(path)
          .forEach(
              above -> fieldsBelow.computeIfAbsent(above, none -> new ArrayList<>()).add(path));
    }
  }

  /** Takes the next version of the object. */
  void next(KeyVersion version, JsonNode object) {
    FieldAuthor writer = ManagedFields.writer(previous, object);
    for (FieldChange step : FieldDiff.between(previous, object, Noise::isBookkeeping)) {
      FieldAuthor by = writer.manager().isPresent() ? writer : ManagedFields.owner(step, object);
      FieldAuthor author =
          new FieldAuthor(by.manager(), version.at().or(by::time), Optional.of(version.revision()));
      List<String> path = step.path().names();
      Stream.concat(ancestors(path), fieldsBelow.getOrDefault(path, List.of()).stream())
          .forEach(
              touched -> fields.computeIfPresent(touched, (same, change) -> change.by(author)));
    }
    previous = object;
  }

  List<FieldChange> fields() {
    return List.copyOf(fields.values());
  }

  /** The path itself, and all paths above it. */
  private static Stream<List<String>> ancestors(List<String> path) {
    return IntStream.rangeClosed(1, path.size()).mapToObj(length -> path.subList(0, length));
  }
}
