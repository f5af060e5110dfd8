package io.lodestone.kubernetes.resource;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The resources that kube-apiserver itself stores, from {@code built-in-types.txt}. */
public final class BuiltInTypes {
  private static final List<ResourceType> ALL = read();
  private static final Map<String, ResourceType> BY_KEY_PATH =
      ALL.stream()
          .collect(Collectors.toMap(ResourceType::keyPath, type -> type, (first, alias) -> first));

  public static final ResourceType NAMESPACES = BY_KEY_PATH.get("namespaces");
  public static final ResourceType DEFINITIONS =
      BY_KEY_PATH.get("apiextensions.k8s.io/customresourcedefinitions");

  private BuiltInTypes() {}

  /** All of them. Of two with the same name, kubectl takes the first. */
  public static List<ResourceType> all() {
    return ALL;
  }

  public static Optional<ResourceType> storedAt(String keyPath) {
    return Optional.ofNullable(BY_KEY_PATH.get(keyPath));
  }

  private static List<ResourceType> read() {
    try {
      return Resources.readLines(
              Resources.getResource(BuiltInTypes.class, "built-in-types.txt"), UTF_8)
          .stream()
          .filter(line -> !line.startsWith("#"))
          .map(line -> type(Splitter.on(' ').omitEmptyStrings().splitToList(line)))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the program's own built-in-types.txt", e);
    }
  }

  private static ResourceType type(List<String> columns) {
    String[] name = columns.get(0).split("\\.", 2);
    return new ResourceType(
        name.length > 1 ? name[1] : "",
        name[0],
        columns.get(1),
        columns.get(2).equals("namespaced"),
        list(columns.get(3)),
        list(columns.get(4)),
        columns.size() > 5 ? columns.get(5) : name[0]);
  }

  private static List<String> list(String column) {
    return column.equals("-") ? List.of() : Splitter.on(',').splitToList(column);
  }
}
