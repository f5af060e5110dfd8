package io.lodestone.settings;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Reads a settings file in YAML (or JSON, which is YAML) of at most 1 MiB. If the file cannot be
 * read, throws an {@link InvalidConfigException} that names the file. Immutable.
 */
public final class YamlFile {
  private static final int LARGEST = 1 << 20;
  private static final int DEEPEST = 100;

  /** This character is often copied from web pages, and YAML does not accept it as a blank. */
  private static final char NO_BREAK_SPACE = '\u00a0';

  private final Path path;

  public YamlFile(Path path) {
    this.path = path;
  }

  /**
   * The document as maps, lists and strings, for files whose settings another program defines.
   * Fields without a value are left out.
   */
  public Object values() {
    return nodes().map(root -> values(root, 0, new AtomicInteger())).orElse(Map.of());
  }

  /** The same for the file's content, which was read elsewhere. */
  public Object valuesOf(String content) {
    return compose(content).map(root -> values(root, 0, new AtomicInteger())).orElse(Map.of());
  }

  private Object values(Node node, int depth, AtomicInteger count) {
    if (depth > DEEPEST || count.incrementAndGet() > LARGEST / 8) {
      throw tooComplex();
    }
    if (node instanceof SequenceNode list) {
      return list.getValue().stream().map(item -> values(item, depth + 1, count)).toList();
    }
    if (node instanceof MappingNode mapping) {
      Map<String, Object> map = new LinkedHashMap<>();
      for (NodeTuple field : mapping.getValue()) {
        if (field.getKeyNode() instanceof ScalarNode name
            && !Tag.NULL.equals(field.getValueNode().getTag())) {
          map.put(name.getValue(), values(field.getValueNode(), depth + 1, count));
        }
      }
      return map;
    }
    return ((ScalarNode) node).getValue();
  }

  /** The document with the places of all its parts; empty if it has none. */
  Optional<Node> nodes() {
    return compose(text());
  }

  /** Reads the file without parsing it. */
  public String text() {
    try {
      if (Files.size(path) > LARGEST) {
        throw new InvalidConfigException(
            "config file " + path + " is larger than 1 MiB", "is it the right file?");
      }
      return TextFile.read(path);
    } catch (IOException e) {
      throw new InvalidConfigException(
          "cannot read config file " + path + ": " + TextFile.reason(e), TextFile.hint(e), e);
    }
  }

  Optional<Node> compose(String content) {
    try {
      LoadSettings settings = LoadSettings.builder().setLabel(path.toString()).build();
      String text = content.replace(NO_BREAK_SPACE, ' ');
      requireShallow(settings, text);
      return new Compose(settings).composeString(text);
    } catch (YamlEngineException e) {
      throw new InvalidConfigException(
          "config file " + path + " is not YAML: " + problem(e), "fix that line");
    }
  }

  /** Composing recurses once for each level. Parsing does not. */
  private void requireShallow(LoadSettings settings, String text) {
    int depth = 0;
    for (Event event : new Parse(settings).parseString(text)) {
      if (event instanceof CollectionEndEvent) {
        depth--;
      } else if (event instanceof CollectionStartEvent && depth++ > DEEPEST) {
        throw tooComplex();
      }
    }
  }

  private InvalidConfigException tooComplex() {
    return new InvalidConfigException(
        "config file " + path + " nests or repeats too many values", "is it the right file?");
  }

  /**
   * Describes the problem without the line itself. The exception's message quotes the line, which
   * may contain a password.
   */
  private static String problem(YamlEngineException failure) {
    if (!(failure instanceof MarkedYamlEngineException marked)) {
      return "it cannot be parsed";
    }
    return marked.getProblem()
        + marked
            .getProblemMark()
            .map(at -> " in line " + (at.getLine() + 1) + ", column " + (at.getColumn() + 1))
            .orElse("");
  }
}
