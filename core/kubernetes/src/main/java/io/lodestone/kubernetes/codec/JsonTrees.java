package io.lodestone.kubernetes.codec;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.lodestone.json.JsonMappers;
import io.lodestone.settings.YamlFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/** Parses and edits the JSON trees of objects. Decimal numbers keep all their digits. */
public final class JsonTrees {
  /** Trees are walked by recursion. This depth fits the smallest stack that the program has. */
  private static final int DEEPEST = 200;

  /** Holds the mapper, which is slow to start, and which objects in protobuf do not need. */
  private static final class Parsing {
    static final ObjectMapper JSON =
        JsonMappers.withNestingLimit(DEEPEST)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();
  }

  private JsonTrees() {}

  /** Parses JSON. The failure tells the offset, and never quotes the text, which may be secret. */
  public static JsonNode parse(ByteString json) throws IOException {
    try {
      return Parsing.JSON.readTree(json.newInput());
    } catch (StreamConstraintsException e) {
      throw new IOException(
          "JSON with more than " + DEEPEST + " levels, or an overlong name or number");
    } catch (JsonProcessingException e) {
      throw new IOException(
          "invalid JSON"
              + (e.getLocation() == null ? "" : " at byte " + e.getLocation().getByteOffset()));
    }
  }

  /** Reads a file in YAML or JSON, such as a kubeconfig. All scalars become strings. */
  public static JsonNode read(Path file) {
    return Parsing.JSON.valueToTree(new YamlFile(file).values());
  }

  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /**
   * The object at a path of field names. If there is none, an empty one that belongs to no tree.
   */
  public static ObjectNode objectAt(JsonNode root, String... path) {
    JsonNode node = root;
    for (String field : path) {
      node = node.path(field);
    }
    return node instanceof ObjectNode found ? found : object();
  }

  /** The elements of a list, as text. */
  public static List<String> texts(JsonNode list) {
    return list.valueStream().map(JsonNode::asText).toList();
  }

  /** Moves a field, if it exists. */
  public static void move(ObjectNode from, String name, ObjectNode to, String newName) {
    if (from.has(name)) {
      to.set(newName, from.remove(name));
    }
  }

  /** Renames a field, if it exists. */
  public static void rename(ObjectNode object, String name, String newName) {
    move(object, name, object, newName);
  }

  /**
   * Removes entries from the map {@code field} of {@code parent}, and the map if that empties it.
   */
  public static void removeEntries(ObjectNode parent, String field, Collection<String> names) {
    if (parent.get(field) instanceof ObjectNode map && map.remove(names).isEmpty()) {
      parent.remove(field);
    }
  }
}
