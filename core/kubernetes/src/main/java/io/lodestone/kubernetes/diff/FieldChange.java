package io.lodestone.kubernetes.diff;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.lodestone.kubernetes.print.SecretMask;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One value that differs between two versions of an object.
 *
 * @param before empty if the field was added
 * @param after empty if the field was removed
 * @param author the write that changed it last, as far as it is known
 */
public record FieldChange(
    FieldPath path, Optional<JsonNode> before, Optional<JsonNode> after, FieldAuthor author) {

  /**
   * Who wrote a field, and when.
   *
   * @param manager the field manager, which is the name that the client gave itself
   */
  public record FieldAuthor(
      Optional<String> manager, Optional<Instant> time, Optional<Long> revision) {
    static final FieldAuthor UNKNOWN =
        new FieldAuthor(Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** Names the first {@code most} fields, and counts the others. */
  public static String summary(List<FieldChange> changes, int most) {
    return changes.stream()
            .limit(most)
            .map(change -> change.path.toString())
            .collect(Collectors.joining(", "))
        + (changes.size() > most ? " and " + (changes.size() - most) + " more" : "");
  }

  FieldChange by(FieldAuthor known) {
    return new FieldChange(path, before, after, known);
  }

  /** This change of a Secret, without its data. */
  public FieldChange masked() {
    JsonNode mask = TextNode.valueOf(SecretMask.MASK);
    return SecretMask.hides(path.names())
        ? new FieldChange(path, before.map(value -> mask), after.map(value -> mask), author)
        : this;
  }
}
