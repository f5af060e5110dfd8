package io.lodestone.settings;

import io.lodestone.api.LodestoneException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.representer.StandardRepresenter;

/**
 * Reads a group of named settings in a YAML file. The group remembers which settings the program
 * has asked for. {@link #checkNames} then reports all others as unknown. Unusable values are added
 * to the {@link SettingsErrors}, with their positions, and count as absent.
 *
 * <p>A group may have a second group with defaults. A default is used if the group itself lacks the
 * setting.
 *
 * <p>Jackson could bind the file to records instead, but it stops at the first mistake, where
 * {@code --check} must list all. Its mapper would also load 870 more classes, and add 0.16 s of
 * processor time to a backup or restore of about a second.
 */
public final class SettingsGroup {
  private final String name;
  private final Optional<Mark> place;
  private final Map<String, Entry> entries = new LinkedHashMap<>();
  private final SettingsErrors mistakes;
  private final Optional<SettingsGroup> defaults;
  private final Set<String> asked = new TreeSet<>();

  private record Entry(Optional<Mark> place, Node value) {}

  private SettingsGroup(
      String name,
      Optional<Mark> place,
      SettingsErrors mistakes,
      Optional<SettingsGroup> defaults) {
    this.name = name;
    this.place = place;
    this.mistakes = mistakes;
    this.defaults = defaults;
  }

  /** The outermost group of a file, which may be empty; a mistake if it is something else. */
  public static SettingsGroup of(YamlFile file, SettingsErrors mistakes) {
    return of(file.nodes(), mistakes);
  }

  /** The same for the file's content, which was read elsewhere. */
  public static SettingsGroup of(YamlFile file, String content, SettingsErrors mistakes) {
    return of(file.compose(content), mistakes);
  }

  private static SettingsGroup of(Optional<Node> root, SettingsErrors mistakes) {
    if (root.isEmpty()) {
      return new SettingsGroup("the file", Optional.empty(), mistakes, Optional.empty());
    }
    return of("the file", root.get(), mistakes, Optional.empty());
  }

  /** Settings that come from no file: maps by name, lists, strings, numbers and booleans. */
  private static SettingsGroup of(Map<String, ?> values, SettingsErrors mistakes) {
    Node root = new StandardRepresenter(DumpSettings.builder().build()).represent(values);
    return of("the settings", root, mistakes, Optional.empty());
  }

  /** Reads settings that come from no file. Fails with all their mistakes. */
  public static <T> T read(Map<String, ?> values, Function<SettingsGroup, T> reader) {
    SettingsErrors mistakes = new SettingsErrors(Path.of(""));
    T result = reader.apply(of(values, mistakes));
    mistakes.checkWithoutPositions();
    return result;
  }

  private static SettingsGroup of(
      String name, Node node, SettingsErrors mistakes, Optional<SettingsGroup> defaults) {
    SettingsGroup group = new SettingsGroup(name, node.getStartMark(), mistakes, defaults);
    if (node instanceof MappingNode mapping) {
      mapping.getValue().forEach(group::add);
    } else if (!isNull(node)) {
      mistakes.add(
          node.getStartMark(),
          name + " is not a group of settings",
          "write its settings below it, indented, as \"name: value\"");
    }
    return group;
  }

  private void add(NodeTuple pair) {
    Node key = pair.getKeyNode();
    String named = key instanceof ScalarNode scalar ? scalar.getValue() : key.toString();
    Entry before = entries.putIfAbsent(named, new Entry(key.getStartMark(), pair.getValueNode()));
    if (before != null) {
      mistakes.add(key.getStartMark(), "'" + named + "' appears twice", "keep one of them");
    }
  }

  private static boolean isNull(Node node) {
    return node.getTag().equals(Tag.NULL);
  }

  /** The entry in this group or in its defaults; an entry without a value counts as absent. */
  private Optional<Entry> find(String setting) {
    asked.add(setting);
    Optional<Entry> inherited = defaults.flatMap(group -> group.find(setting));
    return Optional.ofNullable(entries.get(setting))
        .filter(entry -> !isNull(entry.value()))
        .or(() -> inherited);
  }

  /**
   * The one of two names for a setting that the file uses: {@code name}, unless it has {@code
   * older}. Both in one group are a mistake.
   */
  public String either(String name, String older) {
    asked.add(name);
    asked.add(older);
    String inherited = defaults.map(group -> group.either(name, older)).orElse(name);
    Entry second = entries.get(older);
    if (second == null) {
      return entries.containsKey(name) ? name : inherited;
    }
    if (entries.containsKey(name)) {
      mistakes.add(
          second.place(), "'" + older + "' is an alias of '" + name + "'", "keep one of them");
    }
    return older;
  }

  /** The names of the settings in this group itself, in the order of the file. */
  public List<String> names() {
    return List.copyOf(entries.keySet());
  }

  /**
   * The line of a setting in the file, counted from 1; the group's own line if the setting is
   * absent.
   */
  public int line(String setting) {
    return find(setting).map(Entry::place).orElse(place).map(Mark::getLine).orElse(0) + 1;
  }

  /** Names the place of a setting in messages, such as {@code /etc/lodestone/agent.yaml:7}. */
  public String origin(String setting) {
    return place.isEmpty() ? "the setting " + setting : mistakes.file() + ":" + line(setting);
  }

  /** Whether the program has asked for a setting. */
  public boolean wasRead(String setting) {
    return asked.contains(setting);
  }

  public boolean has(String setting) {
    return find(setting).isPresent();
  }

  /** Whether a setting exists and is one value, not a group or a list. */
  public boolean isText(String setting) {
    return find(setting).filter(entry -> entry.value() instanceof ScalarNode).isPresent();
  }

  public Optional<String> text(String setting) {
    return value(setting, Function.identity());
  }

  /**
   * One value, made by {@code parser} from its text; empty if it is absent, or if the parser
   * refuses it, which is noted as a mistake.
   */
  public <T> Optional<T> value(String setting, Function<String, T> parser) {
    return find(setting).flatMap(entry -> parsed(setting, entry.value(), parser));
  }

  /** The same; an absent setting is a mistake. */
  public <T> Optional<T> required(String setting, String hint, Function<String, T> parser) {
    if (!has(setting)) {
      mistakes.add(place, name + " has no '" + setting + "'", hint);
    }
    return value(setting, parser);
  }

  /** A list of values; one value alone counts as a list of one. Empty if it is absent. */
  public <T> List<T> values(String setting, Function<String, T> parser) {
    List<T> all = new ArrayList<>();
    Optional<Entry> entry = find(setting);
    if (entry.isPresent() && entry.get().value() instanceof SequenceNode list) {
      list.getValue().forEach(item -> parsed(setting, item, parser).ifPresent(all::add));
    } else {
      entry.flatMap(one -> parsed(setting, one.value(), parser)).ifPresent(all::add);
    }
    return all;
  }

  /** The same, but one value alone may contain several, separated by commas. */
  public <T> List<T> list(String setting, Function<String, T> parser) {
    return isText(setting)
        ? value(setting, text -> Lists.parse(text).stream().map(parser).toList()).orElse(List.of())
        : values(setting, parser);
  }

  private <T> Optional<T> parsed(String setting, Node node, Function<String, T> parser) {
    if (!(node instanceof ScalarNode scalar)) {
      mistakes.add(
          node.getStartMark(),
          "'" + setting + "' must be a single value",
          "write one value, such as " + setting + ": 'one two'");
      return Optional.empty();
    }
    if (scalar.getScalarStyle() == ScalarStyle.PLAIN
        && SmartPunctuation.isQuoted(scalar.getValue())) {
      mistakes.add(
          node.getStartMark(),
          "'" + setting + "' begins with a typographic quote, which YAML treats as text",
          "use a plain quote: \"");
      return Optional.empty();
    }
    try {
      return Optional.of(parser.apply(scalar.getValue()));
    } catch (LodestoneException e) {
      mistakes.add(node.getStartMark(), setting + ": " + e.getMessage(), e.hint());
      return Optional.empty();
    } catch (RuntimeException e) {
      // This comes from a library's parser. Its message may contain the value, which may be a
      // secret. Whatever the failure is, an agent must still back up its other clusters.
      mistakes.add(node.getStartMark(), setting + " has an invalid value", "check its syntax");
      return Optional.empty();
    }
  }

  /** A group inside this one; an empty one if it is absent. */
  public SettingsGroup group(String setting) {
    asked.add(setting);
    Optional<SettingsGroup> inherited =
        defaults.filter(group -> !group.isText(setting)).map(group -> group.group(setting));
    Entry entry = entries.get(setting);
    return entry == null
        ? new SettingsGroup("'" + setting + "'", place, mistakes, inherited)
        : of("'" + setting + "'", entry.value(), mistakes, inherited);
  }

  /** One of the {@link #groups}. Fails unless it is among the {@link #names}. */
  public SettingsGroup group(String setting, SettingsGroup common) {
    return of(
        "'" + setting + "'",
        Objects.requireNonNull(entries.get(setting)).value(),
        mistakes,
        Optional.of(common));
  }

  /** The groups inside this one, by name, each with {@code common} as its defaults. */
  public Map<String, SettingsGroup> groups(SettingsGroup common) {
    Map<String, SettingsGroup> all = new LinkedHashMap<>();
    entries.keySet().forEach(named -> all.put(named, group(named, common)));
    return all;
  }

  /**
   * Notes a mistake in a setting of this group, or in the group itself if it lacks that setting.
   */
  public void mistake(String setting, String message, String hint) {
    mistakes.add(find(setting).map(Entry::place).orElse(place), message, hint);
  }

  /** Notes a mistake in the group itself. */
  public void mistake(String message, String hint) {
    mistakes.add(place, message, hint);
  }

  /**
   * Notes a mistake for each setting in this group or its defaults that the program has not asked
   * for.
   */
  public void checkNames() {
    entries.forEach(
        (named, entry) -> {
          if (!asked.contains(named)) {
            mistakes.add(entry.place(), "unknown setting '" + named + "'", meant(named));
          }
        });
    defaults.ifPresent(SettingsGroup::checkNames);
  }

  private String meant(String named) {
    return Spelling.close(named, asked)
        .map(nearest -> "did you mean '" + nearest + "'?")
        .orElse("remove it");
  }
}
