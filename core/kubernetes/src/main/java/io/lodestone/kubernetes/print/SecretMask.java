package io.lodestone.kubernetes.print;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.codec.JsonTrees;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Hides the data of Secrets, also in the annotations that repeat them. A mask is not Base64, so an
 * API server refuses a masked Secret instead of storing the mask.
 */
public final class SecretMask {
  public static final String MASK = "<masked>";

  /** kubectl, Rancher's controllers, kapp and OpenShift keep a copy of the data in these. */
  private static final Pattern COPIES =
      Pattern.compile(
          ".*last-applied.*|objectset\\.rio\\.cattle\\.io/applied|kapp\\.k14s\\.io/original.*|openshift\\.io/token-secret\\.value");

  private SecretMask() {}

  public static boolean isSecret(JsonNode object) {
    return object.path("kind").asText().equals("Secret")
        && object.path("apiVersion").asText().equals("v1");
  }

  /** Whether the field of a Secret with this path holds data. */
  public static boolean hides(List<String> path) {
    return Set.of("data", "stringData").contains(path.get(0))
        || (path.size() == 3
            && path.get(1).equals("annotations")
            && COPIES.matcher(path.get(2)).matches());
  }

  /** A masked copy of a Secret; any other object itself. */
  public static ObjectNode apply(ObjectNode object) {
    if (!isSecret(object)) {
      return object;
    }
    ObjectNode masked = object.deepCopy();
    maskEntries(JsonTrees.objectAt(masked, "data"), name -> true);
    maskEntries(JsonTrees.objectAt(masked, "stringData"), name -> true);
    maskEntries(JsonTrees.objectAt(masked, "metadata", "annotations"), COPIES.asMatchPredicate());
    return masked;
  }

  /** The object to print, with the data of a Secret masked. */
  public static ObjectNode masked(DecodedValue value) {
    return value.readable() ? apply(value.object()) : revealed(value);
  }

  /**
   * The object to print, unmasked. An unreadable one says why, in a field that no API server
   * accepts.
   */
  public static ObjectNode revealed(DecodedValue value) {
    if (value.readable()) {
      return value.object();
    }
    ObjectNode header = apply(value.object()).deepCopy();
    value
        .encryptedBy()
        .ifPresentOrElse(
            key ->
                header
                    .putObject("encrypted")
                    .put("provider", key.provider())
                    .put("keyName", key.name()),
            () -> header.put("unreadable", value.problem().orElseThrow().cause()));
    return header;
  }

  private static void maskEntries(ObjectNode map, Predicate<String> names) {
    map.propertyStream()
        .filter(entry -> names.test(entry.getKey()))
        .forEach(entry -> entry.setValue(TextNode.valueOf(MASK)));
  }
}
