package io.lodestone.settings;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Writes and edits the text of YAML settings. Stateless. */
@NullMarked
public final class YamlText {
  private static final YamlFile PARSER = new YamlFile(Path.of("(edited)"));

  private YamlText() {}

  /** Returns a document with these maps, lists and strings. */
  public static String of(Map<String, Object> values) {
    return new Dump(
            DumpSettings.builder()
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setSplitLines(false)
                .build())
        .dumpToString(values);
  }

  /** Returns a modifiable copy of a group from {@link YamlFile#values}; empty for anything else. */
  public static Map<String, Object> group(@Nullable Object values) {
    Map<String, Object> copy = new LinkedHashMap<>();
    if (values instanceof Map<?, ?> map) {
      map.forEach((name, value) -> copy.put(String.valueOf(name), value));
    }
    return copy;
  }

  /**
   * Sets one setting, and keeps the other text with its comments. If that would change other
   * settings too, as through an anchor, the document is rewritten without comments.
   *
   * @param path the names of the enclosing groups, then that of the setting
   * @param value YAML on one line; {@code null} unsets the setting
   */
  public static String set(String text, List<String> path, String value) {
    Object before = PARSER.valuesOf(text);
    Map<String, Object> expected =
        with(before, path, group(PARSER.valuesOf("value: " + value)).get("value"));
    if (expected.equals(before)) {
      return text;
    }
    return edited(text, root -> edit(text, root, path, value), expected);
  }

  /**
   * Adds settings at the end of a group of the top level, and keeps the other text as {@link #set}
   * does.
   *
   * @param block YAML without indentation, whose comments are kept too
   */
  public static String append(String text, String group, String block) {
    Map<String, Object> expected = group(PARSER.valuesOf(text));
    Map<String, Object> extended = group(expected.get(group));
    extended.putAll(group(PARSER.valuesOf(block)));
    expected.put(group, extended);
    return edited(
        text,
        root -> member(root, group).flatMap(field -> appendTo(text, field.getValueNode(), block)),
        expected);
  }

  private static Optional<String> appendTo(String text, Node node, String block) {
    if (!(node instanceof MappingNode group) || group.getFlowStyle() != FlowStyle.BLOCK) {
      return Optional.empty();
    }
    int column = group.getValue().get(0).getKeyNode().getStartMark().orElseThrow().getColumn();
    String lineEnd = text.contains("\r\n") ? "\r\n" : "\n";
    String whole = text.endsWith("\n") ? text : text + lineEnd;
    int nextLine = whole.indexOf('\n', end(text, group) - 1) + 1;
    return Optional.of(
        new StringBuilder(whole)
            .insert(nextLine, block.indent(column).replace("\n", lineEnd))
            .toString());
  }

  private static Optional<NodeTuple> member(Node node, String name) {
    return node instanceof MappingNode group
        ? group.getValue().stream()
            .filter(
                field ->
                    field.getKeyNode() instanceof ScalarNode key && key.getValue().equals(name))
            .findFirst()
        : Optional.empty();
  }

  private static String edited(
      String text, Function<Node, Optional<String>> edit, Map<String, Object> expected) {
    return PARSER
        .compose(text)
        .flatMap(edit)
        .filter(edited -> hasValues(edited, expected))
        .orElseGet(() -> of(expected));
  }

  private static Map<String, Object> with(
      @Nullable Object values, List<String> path, @Nullable Object value) {
    Map<String, Object> changed = group(values);
    changed.compute(
        path.get(0),
        (name, old) -> path.size() == 1 ? value : with(old, path.subList(1, path.size()), value));
    return changed;
  }

  private static boolean hasValues(String text, Map<String, Object> expected) {
    try {
      return PARSER.valuesOf(text).equals(expected);
    } catch (InvalidConfigException e) {
      return false; // The edit has removed an anchor that is still in use.
    }
  }

  private static Optional<String> edit(String text, Node node, List<String> path, String value) {
    if (!(node instanceof MappingNode group) || group.getValue().isEmpty()) {
      return Optional.empty();
    }
    Optional<NodeTuple> field = member(group, path.get(0));
    if (field.isPresent()) {
      return path.size() > 1
          ? edit(text, field.get().getValueNode(), path.subList(1, path.size()), value)
          : Optional.of(
              text.substring(0, end(text, field.get().getKeyNode()))
                  + ": "
                  + value
                  + text.substring(end(text, field.get().getValueNode())));
    }
    Mark first = group.getValue().get(0).getKeyNode().getStartMark().orElseThrow();
    String added = String.join(": {", path) + ": " + value + "}".repeat(path.size() - 1);
    String separator =
        group.getFlowStyle() == FlowStyle.FLOW
            ? ", "
            : (text.contains("\r\n") ? "\r\n" : "\n") + " ".repeat(first.getColumn());
    return Optional.of(
        new StringBuilder(text)
            .insert(text.offsetByCodePoints(0, first.getIndex()), added + separator)
            .toString());
  }

  /** The parser's end of a block lies behind the comments that follow it. */
  private static int end(String text, Node node) {
    if (node instanceof MappingNode group && group.getFlowStyle() == FlowStyle.BLOCK) {
      return end(text, group.getValue().get(group.getValue().size() - 1).getValueNode());
    }
    return node instanceof SequenceNode list && list.getFlowStyle() == FlowStyle.BLOCK
        ? end(text, list.getValue().get(list.getValue().size() - 1))
        : text.offsetByCodePoints(0, node.getEndMark().orElseThrow().getIndex());
  }
}
