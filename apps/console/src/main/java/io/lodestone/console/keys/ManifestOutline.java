package io.lodestone.console.keys;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * What JSON or YAML documents hold: whether an object at any depth is a Secret, and the strings
 * that could hold another document. It reads the parser's events, so that neither deep nesting nor
 * aliases make it grow. Confined to one thread.
 */
@NullMarked
final class ManifestOutline {
  private static final JsonFactory JSON = new JsonFactory();
  private static final LoadSettings YAML = LoadSettings.builder().build();
  private static final int SHORTEST_DOCUMENT = 16;

  private final Deque<Node> open = new ArrayDeque<>();
  private final List<String> strings = new ArrayList<>();
  private boolean hasSecret;
  private boolean hasStructure;

  private ManifestOutline() {}

  /** Returns the outline; empty if the text is malformed, or is only a plain string. */
  static Optional<ManifestOutline> of(String text) {
    return ofJson(text)
        .or(() -> ofYaml(text))
        .filter(found -> found.hasStructure || (!found.strings.isEmpty() && isQuoted(text)));
  }

  private static boolean isQuoted(String text) {
    return text.stripLeading().startsWith("\"");
  }

  boolean hasSecret() {
    return hasSecret;
  }

  List<String> strings() {
    return strings;
  }

  private static Optional<ManifestOutline> ofJson(String text) {
    ManifestOutline outline = new ManifestOutline();
    try (JsonParser in = JSON.createParser(text)) {
      for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
        if (token.isStructStart()) {
          outline.begin(new Node("", token == JsonToken.START_OBJECT));
        } else if (token.isStructEnd()) {
          outline.add(outline.open.pop());
        } else {
          outline.addScalar(new Node(in.getText(), false));
        }
      }
      return Optional.of(outline);
    } catch (IOException e) {
      return outline.ifConclusive();
    }
  }

  private static Optional<ManifestOutline> ofYaml(String text) {
    ManifestOutline outline = new ManifestOutline();
    Map<String, Node> anchors = new HashMap<>();
    try {
      for (Event event : new Parse(YAML).parseString(text)) {
        if (event instanceof CollectionStartEvent start) {
          Node node = new Node("", start instanceof MappingStartEvent);
          start.getAnchor().ifPresent(anchor -> anchors.put(anchor.getValue(), node));
          outline.begin(node);
        } else if (event instanceof CollectionEndEvent) {
          outline.add(outline.open.pop());
        } else if (event instanceof ScalarEvent scalar) {
          Node node = new Node(scalar.getValue(), false);
          scalar.getAnchor().ifPresent(anchor -> anchors.put(anchor.getValue(), node));
          outline.addScalar(node);
        } else if (event instanceof AliasEvent alias) {
          outline.add(anchors.getOrDefault(alias.getAlias().getValue(), new Node("", false)));
        }
      }
      return Optional.of(outline);
    } catch (YamlEngineException | IllegalArgumentException e) {
      return outline.ifConclusive();
    }
  }

  /** The part before a mistake counts only if it has a Secret. */
  private Optional<ManifestOutline> ifConclusive() {
    return hasSecret ? Optional.of(this) : Optional.empty();
  }

  private void begin(Node collection) {
    hasStructure = true;
    open.push(collection);
  }

  private void addScalar(Node scalar) {
    if (scalar.text.length() >= SHORTEST_DOCUMENT) {
      strings.add(scalar.text);
    }
    add(scalar);
  }

  private void add(Node child) {
    Node parent = open.peek();
    if (parent != null) {
      parent.add(child);
      hasSecret |= parent.isSecret();
    }
  }

  /** A scalar, or the fields of a collection that were read so far. */
  private static final class Node {
    private final String text;
    private final boolean mapping;
    private @Nullable String pendingKey;
    private boolean secretKind;
    private boolean listKind;
    private boolean hasData;

    Node(String text, boolean mapping) {
      this.text = text;
      this.mapping = mapping;
    }

    void add(Node child) {
      if (!mapping) {
        merge(child); // for a merge key whose value is this sequence
      } else if (pendingKey == null) {
        pendingKey = child.text;
        hasData |= child.text.equals("data") || child.text.equals("stringData");
      } else {
        if (pendingKey.equals("kind")) {
          secretKind |= child.text.equals("Secret");
          listKind |= child.text.equals("SecretList");
        } else if (pendingKey.equals("<<")) {
          merge(child);
        }
        pendingKey = null;
      }
    }

    private void merge(Node other) {
      secretKind |= other.secretKind;
      listKind |= other.listKind;
      hasData |= other.hasData;
    }

    boolean isSecret() {
      return mapping && (listKind || (secretKind && hasData));
    }
  }
}
