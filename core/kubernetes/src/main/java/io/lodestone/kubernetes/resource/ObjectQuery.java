package io.lodestone.kubernetes.resource;

import com.google.common.base.Splitter;
import io.lodestone.kubernetes.resource.ObjectSelection.ObjectPattern;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Objects as they are named on kubectl's command line. Immutable.
 *
 * @param arguments {@code TYPE[,TYPE] [NAME ...]}, or {@code TYPE/NAME ...}; none for all types
 * @param namespace {@code -n}
 * @param allNamespaces {@code -A}
 * @param withContents {@code --all}: a namespace or a CRD also stands for all its objects
 */
public record ObjectQuery(
    List<String> arguments,
    Optional<String> namespace,
    boolean allNamespaces,
    boolean withContents,
    LabelSelector selector) {
  private static final String FORMS =
      "name objects as for kubectl: deployment/web, deployment web, or deploy,cm";

  public ObjectQuery {
    arguments = List.copyOf(arguments);
    if (namespace.filter(name -> name.isBlank() || name.contains("/")).isPresent()) {
      throw new InvalidConfigException(
          "'" + namespace.get() + "' is not a namespace", "pass only its name: -n shop");
    }
  }

  /** Whether an argument begins with the name of a built-in type. */
  public static boolean namesBuiltInType(String argument) {
    return TypeName.parse(argument.replaceFirst("[,/].*", "")).builtIn().isPresent();
  }

  /** Looks the types up. Fails with a hint if one is unknown, or the arguments are malformed. */
  public ObjectSelection resolve(CustomTypes custom) throws IOException {
    List<ObjectPattern> patterns = new ArrayList<>();
    if (arguments.isEmpty()) {
      patterns.addAll(
          namespace.isEmpty() || allNamespaces
              ? List.of(ObjectPattern.everythingIn(""))
              : namespaceWithContents(namespace.get()));
    } else if (arguments.stream().anyMatch(argument -> argument.contains("/"))) {
      for (String argument : arguments) {
        List<String> parts = Splitter.on('/').splitToList(argument);
        if (parts.size() != 2 || parts.contains("")) {
          throw new InvalidConfigException(
              "'" + argument + "' is not TYPE/NAME", FORMS + "; the namespace goes after -n");
        }
        patterns.addAll(patterns(parts.get(0), parts.subList(1, 2), custom));
      }
    } else if (arguments.contains("")) {
      throw new InvalidConfigException("a type or name is empty", FORMS);
    } else {
      for (String type : Splitter.on(',').trimResults().split(arguments.get(0))) {
        patterns.addAll(patterns(type, arguments.subList(1, arguments.size()), custom));
      }
    }
    return new ObjectSelection(patterns, selector);
  }

  private List<ObjectPattern> patterns(String typed, List<String> names, CustomTypes custom)
      throws IOException {
    if (!names.isEmpty() && !selector.isEverything() && !withContents) {
      throw new InvalidConfigException(
          "objects cannot be selected both by name and by label", "omit the names, or -l");
    }
    TypeName typeName = TypeName.parse(typed);
    List<ObjectPattern> patterns = new ArrayList<>();
    for (ResourceType type : typeName.resolve(custom, namespace.isPresent() || allNamespaces)) {
      String in = type.namespaced() && !allNamespaces ? namespace.orElse("default") : "";
      for (String name : names.isEmpty() ? List.of("") : names) {
        boolean contents = withContents && type.equals(BuiltInTypes.NAMESPACES) && !name.isEmpty();
        patterns.addAll(
            contents
                ? namespaceWithContents(name)
                : List.of(new ObjectPattern(Optional.of(type), typeName.version(), in, name)));
        if (withContents && type.equals(BuiltInTypes.DEFINITIONS) && !name.isEmpty()) {
          for (ResourceType defined : TypeName.parse(name).resolve(custom, true)) {
            patterns.add(new ObjectPattern(Optional.of(defined), Optional.empty(), "", ""));
          }
        }
      }
    }
    return patterns;
  }

  private static List<ObjectPattern> namespaceWithContents(String name) {
    return List.of(
        new ObjectPattern(Optional.of(BuiltInTypes.NAMESPACES), Optional.empty(), "", name),
        ObjectPattern.everythingIn(name));
  }
}
