package io.lodestone.kubernetes.codec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Writes {@code schema.txt} from the struct tags of Kubernetes' Go types. Its {@code .proto} files
 * would not do: they do not say which fields are pointers, inline or {@code omitempty}, and these
 * decide what JSON shows. Run by {@code core/kubernetes/update-schema}.
 */
public final class SchemaGenerator {
  private static final String HEADER =
      """
      # Made by core/kubernetes/update-schema; the class Schema describes the format.
      # Names and numbers are those of k8s.io/api and k8s.io/apimachinery (The Kubernetes Authors, Apache-2.0).
      """;
  private static final Pattern IMPORT =
      Pattern.compile("(?m)^(?:\t|import )(?:(\\w+) )?\"k8s\\.io/([^\"]*/(\\w+))\"");
  private static final Pattern TYPE =
      Pattern.compile("(?m)^type (\\w+) (?:struct ?\\{(\\}|(?s:.*?)^\\})|(?:= )?(\\S+))");
  private static final Pattern FIELD =
      Pattern.compile(
          "(?m)^\t(?:(\\w+) +)?([^\\s/]+) +`(?=[^`]*protobuf:\"\\w+,(\\d+))(?:[^`]*json:\"([^\",]*)([^\"]*)\")?");
  private static final Pattern GROUP = Pattern.compile("GroupName = \"(.*)\"");
  private static final Pattern NEVER_STORED =
      Pattern.compile(".*(List|Options|Review|Scale|Rollback|Discovery)");
  private static final String META = "apimachinery/pkg/apis/meta/v1";
  private static final Set<String> SCALARS = Set.of("string", "bool", "int32", "int64", "bytes");
  private static final Map<String, String> WELL_KNOWN =
      Map.of(
          META + ".Time",
          "time",
          META + ".MicroTime",
          "micro_time",
          META + ".FieldsV1",
          "raw_json",
          "apimachinery/pkg/runtime.RawExtension",
          "raw_json",
          "apimachinery/pkg/api/resource.Quantity",
          "quantity",
          "apimachinery/pkg/util/intstr.IntOrString",
          "int_or_string",
          "apimachinery/pkg/types.UID",
          "string",
          "apimachinery/pkg/types.NodeName",
          "string");

  /** The definition of each field, by message, release and field number. */
  private final SortedMap<String, SortedMap<Integer, Map<Integer, Definition>>> messages =
      new TreeMap<>();

  /** The types of the release that is being read, by package and name. */
  private final Map<String, GoType> types = new HashMap<>();

  private int release;

  /** A declaration: the fields of a struct, or else the underlying type. */
  private record GoType(
      String message, String goPackage, Map<String, String> imports, boolean struct, String body) {}

  private record Definition(String name, String type, String presence) {}

  private SchemaGenerator() {}

  /**
   * Arguments: a folder with {@code MINOR/api} and {@code MINOR/apimachinery}; the file to write.
   */
  public static void main(String[] arguments) throws IOException {
    SchemaGenerator generator = new SchemaGenerator();
    try (Stream<Path> releases = Files.list(Path.of(arguments[0]))) {
      for (Path folder : releases.toList()) {
        generator.readRelease(folder);
      }
    }
    generator.messages.values().forEach(generator::inheritReplacedMessages);
    Files.writeString(Path.of(arguments[1]), HEADER + String.join("\n", generator.lines()) + "\n");
  }

  private void readRelease(Path folder) throws IOException {
    release = Integer.parseInt(folder.getFileName().toString());
    types.clear();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.toList()) {
        String name = folder.relativize(file).toString();
        if (name.matches("(api/\\w+/v\\w+|" + META + ")/(?!zz_|\\w*(swagger|_test))\\w+\\.go")) {
          readFile(file, folder.relativize(file.getParent()).toString());
        }
      }
    }
    types.values().stream()
        .filter(type -> type.body.contains("v1.TypeMeta") && type.body.contains("v1.ObjectMeta"))
        .filter(type -> !NEVER_STORED.matcher(type.message).matches())
        .forEach(this::addMessage);
  }

  private void readFile(Path file, String goPackage) throws IOException {
    String source = Files.readString(file);
    String group = all(GROUP, Files.readString(file.resolveSibling("register.go"))).get(0).group(1);
    String apiVersion = (group.isEmpty() ? "" : group + "/") + file.getParent().getFileName();
    Map<String, String> imports = new HashMap<>();
    all(IMPORT, source)
        .forEach(line -> imports.put(line.group(line.group(1) == null ? 3 : 1), line.group(2)));
    for (MatchResult type : all(TYPE, source)) {
      boolean struct = type.group(2) != null;
      types.put(
          goPackage + "." + type.group(1),
          new GoType(
              apiVersion + "." + type.group(1),
              goPackage,
              imports,
              struct,
              type.group(struct ? 2 : 3)));
    }
  }

  private void addMessage(GoType type) {
    Map<Integer, Definition> fields = new HashMap<>();
    if (messages.computeIfAbsent(type.message, name -> new TreeMap<>()).putIfAbsent(release, fields)
        == null) {
      all(FIELD, type.body)
          .forEach(field -> fields.put(Integer.parseInt(field.group(3)), definition(type, field)));
    }
  }

  private Definition definition(GoType owner, MatchResult field) {
    String name = field.group(4);
    if (name == null || name.isEmpty()) {
      name = field.group(1) == null ? "." : field.group(1);
    }
    String type = resolve(owner, field.group(2).replace("*", ""));
    String options = String.valueOf(field.group(5));
    boolean omitEmpty = options.contains("omitempty");
    String presence;
    if (field.group(2).startsWith("*") || type.startsWith("[]") || type.startsWith("{}")) {
      presence = omitEmpty || name.equals(".") ? "optional" : "nullable";
    } else if (options.contains("omitzero") || (omitEmpty && SCALARS.contains(type))) {
      presence = "omit_zero";
    } else {
      presence = type.equals("bytes") ? "nullable" : "optional";
    }
    return new Definition(name, type, presence);
  }

  private String resolve(GoType owner, String expression) {
    if (expression.equals("[]byte")) {
      return "bytes";
    }
    if (expression.contains("]")) {
      String element = resolve(owner, expression.substring(expression.indexOf(']') + 1));
      return (expression.startsWith("map") ? "{}" : "[]")
          + element.replace("[]string", "string_list");
    }
    if (SCALARS.contains(expression)) {
      return expression;
    }
    int dot = expression.indexOf('.');
    String goPackage = dot < 0 ? owner.goPackage : owner.imports.get(expression.substring(0, dot));
    String name = goPackage + "." + expression.substring(dot + 1);
    if (WELL_KNOWN.containsKey(name)) {
      return WELL_KNOWN.get(name);
    }
    GoType type = types.get(name);
    if (type == null) {
      throw new IllegalStateException(
          owner.message + " of 1." + release + " has the unknown type " + name);
    }
    if (!type.struct) {
      return resolve(type, type.body);
    }
    addMessage(type);
    return type.message;
  }

  /**
   * If a field's message was replaced by a compatible one, that one inherits the earlier releases.
   */
  private void inheritReplacedMessages(SortedMap<Integer, Map<Integer, Definition>> releases) {
    Map<Integer, Definition> newest = releases.get(releases.lastKey());
    releases.forEach(
        (minor, fields) ->
            fields.forEach(
                (number, field) -> {
                  String successor = newest.getOrDefault(number, field).type;
                  if (messages.containsKey(successor)) {
                    messages.get(successor).putIfAbsent(minor, messages.get(field.type).get(minor));
                  }
                }));
  }

  private List<String> lines() {
    List<String> lines = new ArrayList<>();
    messages.forEach(
        (name, releases) -> {
          lines.add("");
          lines.add(name + " " + releases.firstKey());
          Set<Integer> numbers = new TreeSet<>();
          releases.values().forEach(fields -> numbers.addAll(fields.keySet()));
          numbers.forEach(number -> lines.add(number + " " + history(number, releases)));
        });
    return lines;
  }

  /** The newest name and type of a field, and each presence that it has had. */
  private static String history(int number, SortedMap<Integer, Map<Integer, Definition>> releases) {
    List<Definition> known =
        releases.values().stream()
            .map(fields -> fields.get(number))
            .filter(Objects::nonNull)
            .toList();
    Definition newest = known.get(known.size() - 1);
    StringBuilder line = new StringBuilder(newest.name + " " + newest.type);
    String last = known.get(0).presence;
    for (int minor : releases.keySet()) {
      Definition field = releases.get(minor).get(number);
      // A release without the field shows no null for it.
      String presence = field == null ? last.replace("nullable", "optional") : field.presence;
      if (minor == releases.firstKey()) {
        line.append(' ').append(presence);
      } else if (!presence.equals(last)) {
        line.append(' ').append(minor).append(' ').append(presence);
      }
      last = presence;
    }
    return line.toString().replaceFirst("^(\\S+ \\S+) optional$", "$1");
  }

  private static List<MatchResult> all(Pattern pattern, String text) {
    return pattern.matcher(text).results().toList();
  }
}
