package io.lodestone.kubernetes.resource;

import io.lodestone.api.LodestoneException;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.Spelling;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A type as kubectl takes it: {@code NAME[.VERSION][.GROUP]}. The name is a plural, singular, kind,
 * short name or category, and the group may be cut short. Immutable.
 */
record TypeName(String name, Optional<String> version, String group) {
  private static final Pattern PARTS =
      Pattern.compile(
          "([^.]*)(?:\\.(v\\d+(?:(?:alpha|beta)\\d+)?))?(?:\\.(.*))?\\z", Pattern.DOTALL);

  static TypeName parse(String typed) {
    MatchResult parts =
        PARTS.matcher(typed.toLowerCase(Locale.ROOT)).results().findFirst().orElseThrow();
    return new TypeName(
        parts.group(1), Optional.ofNullable(parts.group(2)), Objects.toString(parts.group(3), ""));
  }

  Optional<ResourceType> builtIn() {
    return BuiltInTypes.all().stream().filter(this::matches).findFirst();
  }

  /**
   * The type, or the types of a category. Built-in types win, and need no look at {@code custom}.
   *
   * @param namespaced the scope to assume for a fully named type whose definition is missing
   */
  List<ResourceType> resolve(CustomTypes custom, boolean namespaced) throws IOException {
    Optional<ResourceType> exact = builtIn();
    boolean qualified = group.contains(".");
    if (exact.isEmpty() && qualified) {
      exact = custom.named(name + "." + group);
    }
    if (exact.isPresent()) {
      return List.of(exact.get());
    }
    List<ResourceType> all =
        Stream.concat(BuiltInTypes.all().stream(), custom.all().stream()).toList();
    List<ResourceType> found = all.stream().filter(this::matches).toList();
    if (found.size() > 1) {
      throw new InvalidConfigException(
          "several resource types are called " + name,
          "choose one of: "
              + String.join(", ", found.stream().map(ResourceType::qualifiedName).toList()));
    }
    if (found.isEmpty() && group.isEmpty()) {
      found = all.stream().filter(type -> type.categories().contains(name)).toList();
    }
    if (found.isEmpty() && !qualified) {
      throw unknown(all);
    }
    return found.isEmpty() ? List.of(ResourceType.custom(group, name, namespaced)) : found;
  }

  private boolean matches(ResourceType type) {
    return type.hasName(name) && type.group().startsWith(group);
  }

  private LodestoneException unknown(List<ResourceType> all) {
    return new UnknownTypeException(
        "there is no resource type '"
            + name
            + (group.isEmpty() ? "" : "." + group)
            + "' at this point of the backup",
        Spelling.close(name, all.stream().map(ResourceType::plural).toList())
                .map(close -> "did you mean " + close + "? ")
                .orElse("")
            + "If its definition was deleted, choose an earlier point, or name it in full: widgets.example.com");
  }
}
