package io.lodestone.kubernetes.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.base.Suppliers;
import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The protobuf messages of Kubernetes' built-in types, with the JSON names of their fields. Parses
 * a message of {@code schema.txt} when it is first used. Thread-safe.
 *
 * <pre>{@code
 * apps/v1.StatefulSetStatus 17                       message, and the first release that has it
 * 3 readyReplicas int32 omit_zero                    number, JSON name, type, presence
 * 10 conditions []apps/v1.StatefulSetCondition       [] is a list, {} a map; optional by default
 * 11 availableReplicas int32 omit_zero 23 optional   the presence changed in 1.23
 * }</pre>
 *
 * The name {@code .} marks an embedded message, whose fields JSON shows inline.
 */
public final class Schema {
  private static final Splitter WORDS = Splitter.on(' ');

  /** Read when an object needs it. */
  private static final Supplier<String> TEXT = Suppliers.memoize(Schema::read);

  private final Map<String, MessageType> parsed = new ConcurrentHashMap<>();

  private static String read() {
    try {
      return Resources.toString(Resources.getResource(Schema.class, "schema.txt"), UTF_8) + "\n";
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the program's own schema.txt", e);
    }
  }

  /** What JSON shows for a field without a value. */
  enum Presence {
    /** Nothing if the field is absent; a zero is shown. */
    OPTIONAL,
    /** Nothing if the field is absent or zero. */
    OMIT_ZERO,
    /** {@code null} if the field is absent. */
    NULLABLE
  }

  enum Cardinality {
    SINGLE,
    LIST,
    MAP
  }

  record MessageType(String name, Map<Integer, MessageField> fields) {}

  /**
   * One field of a message.
   *
   * @param scalar empty if {@code type} names a message
   * @param presence by the first minor release for which it holds, from 0 on
   */
  record MessageField(
      int number,
      String name,
      Cardinality cardinality,
      String type,
      Optional<ScalarType> scalar,
      NavigableMap<Integer, Presence> presence) {
    boolean isInline() {
      return name.equals(".");
    }

    boolean is(Presence wanted, KubernetesRelease release) {
      if (!presence.containsValue(wanted)) {
        return false;
      }
      int since = presence.lastKey();
      while (since > 0 && !release.isAtLeast(since)) {
        since = presence.lowerKey(since);
      }
      return presence.get(since) == wanted;
    }
  }

  /** The versions of a group that have a kind, each with the minor release that introduced it. */
  public Map<String, Integer> versions(String group, String kind) {
    String prefix = Pattern.quote(group.isEmpty() ? "" : group + "/");
    return Pattern.compile("\n\n" + prefix + "(\\w+)\\." + Pattern.quote(kind) + " (\\d+)")
        .matcher(TEXT.get())
        .results()
        .collect(Collectors.toMap(line -> line.group(1), line -> Integer.valueOf(line.group(2))));
  }

  /** The message with a name such as {@code apps/v1.Deployment}. */
  Optional<MessageType> message(String name) {
    return Optional.ofNullable(parsed.get(name)).or(() -> parse(name));
  }

  private Optional<MessageType> parse(String name) {
    String all = TEXT.get();
    int start = all.indexOf("\n\n" + name + " ");
    if (start < 0) {
      return Optional.empty();
    }
    Map<Integer, MessageField> fields = new LinkedHashMap<>();
    all.substring(start + 2, all.indexOf("\n\n", start + 2))
        .lines()
        .skip(1)
        .map(line -> field(WORDS.splitToList(line)))
        .forEach(field -> fields.put(field.number, field));
    parsed.put(name, new MessageType(name, fields));
    return Optional.of(parsed.get(name));
  }

  private static MessageField field(List<String> words) {
    NavigableMap<Integer, Presence> presence = new TreeMap<>(Map.of(0, Presence.OPTIONAL));
    for (int i = 3; i < words.size(); i += 2) {
      int since = i == 3 ? 0 : Integer.parseInt(words.get(i - 1));
      presence.put(since, Presence.valueOf(words.get(i).toUpperCase(Locale.ROOT)));
    }
    Cardinality cardinality =
        switch (words.get(2).charAt(0)) {
          case '[' -> Cardinality.LIST;
          case '{' -> Cardinality.MAP;
          default -> Cardinality.SINGLE;
        };
    String type = words.get(2).substring(cardinality == Cardinality.SINGLE ? 0 : 2);
    Optional<ScalarType> scalar =
        type.contains(".")
            ? Optional.empty()
            : Optional.of(ScalarType.valueOf(type.toUpperCase(Locale.ROOT)));
    return new MessageField(
        Integer.parseInt(words.get(0)), words.get(1), cardinality, type, scalar, presence);
  }
}
