package io.lodestone.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.api.KeyText;
import io.lodestone.kubernetes.backup.KubernetesObject;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.kubernetes.diff.FieldChange;
import io.lodestone.kubernetes.diff.FieldChange.FieldAuthor;
import io.lodestone.kubernetes.diff.ObjectChange;
import io.lodestone.kubernetes.diff.ObjectChange.ObjectChangeKind;
import io.lodestone.kubernetes.resource.ObjectRef;
import java.io.PrintWriter;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints the Kubernetes objects of {@code backup diff} as they are found. Confined to one thread.
 */
public final class ObjectChangePrinter {
  private static final int FIELDS_NAMED = 4;
  private static final int LONGEST_VALUE = 160;
  private static final int CONTEXT = 30;

  private final OutputOption output;
  private final PrintWriter out;
  private final ShowSecretsOption secrets;
  private final boolean withValues;
  private final Map<ObjectChangeKind, Long> counts = new EnumMap<>(ObjectChangeKind.class);
  private String heading = "";

  /**
   * @param withValues whether the text for people has each field's values, or only some names
   */
  public ObjectChangePrinter(
      OutputOption output, PrintWriter out, ShowSecretsOption secrets, boolean withValues) {
    this.output = output;
    this.out = out;
    this.secrets = secrets;
    this.withValues = withValues;
  }

  public void print(ObjectChange change) {
    counts.merge(change.kind(), 1L, Long::sum);
    List<FieldChange> fields =
        secrets.masks(change.latest().json())
            ? change.fields().stream().map(FieldChange::masked).toList()
            : change.fields();
    if (output.isTable()) {
      printText(change, fields);
    } else {
      output.printItem(json(change, fields));
    }
  }

  public boolean isEmpty() {
    return counts.isEmpty();
  }

  /** How many objects of each kind of change were printed. */
  public String summary() {
    return counts.isEmpty()
        ? "no objects differ"
        : counts.entrySet().stream()
            .map(count -> count.getValue() + " " + name(count.getKey()))
            .collect(Collectors.joining(", "));
  }

  private void printText(ObjectChange change, List<FieldChange> fields) {
    ObjectRef ref = change.latest().ref();
    String group = ref.typeAndNamespace();
    if (!group.equals(heading)) {
      heading = group;
      println(group);
    }
    String detail = withValues ? "" : FieldChange.summary(fields, FIELDS_NAMED);
    if (change.versions().size() == 2 && fields.isEmpty()) {
      detail = problem(change).orElse("");
    }
    println(
        String.format(
            Locale.ROOT,
            "  %-9s  %s%s",
            name(change.kind()),
            ref.name(),
            detail.isEmpty() ? "" : "  (" + detail + ")"));
    if (withValues) {
      fields.forEach(this::printField);
    }
  }

  private void printField(FieldChange field) {
    FieldAuthor author = field.author();
    List<String> origin =
        Stream.of(
                author.manager().map(manager -> "by " + manager),
                author.time().map(time -> "at " + time.truncatedTo(ChronoUnit.SECONDS)),
                author.revision().map(revision -> "in revision " + revision))
            .flatMap(Optional::stream)
            .toList();
    println(("    " + field.path() + "  " + String.join(" ", origin)).stripTrailing());
    Optional<String> before = field.before().map(JsonNode::toString);
    Optional<String> after = field.after().map(JsonNode::toString);
    int difference =
        Arrays.mismatch(before.orElse("").toCharArray(), after.orElse("").toCharArray());
    before.ifPresent(value -> println("      - " + excerpt(value, difference)));
    after.ifPresent(value -> println("      + " + excerpt(value, difference)));
  }

  /** A long value is cut to the part around its first difference. */
  private static String excerpt(String value, int difference) {
    int from = value.length() <= LONGEST_VALUE ? 0 : Math.max(0, difference - CONTEXT);
    int to = Math.min(value.length(), from + LONGEST_VALUE);
    return (from > 0 ? "..." : "") + value.substring(from, to) + (to < value.length() ? "..." : "");
  }

  private static ObjectNode json(ObjectChange change, List<FieldChange> fields) {
    KubernetesObject object = change.latest();
    ObjectNode json =
        JsonTrees.object()
            .put("change", name(change.kind()))
            .put("resource", object.ref().type().qualifiedName())
            .put("kind", object.json().path("kind").asText())
            .put("namespace", object.ref().namespace())
            .put("name", object.ref().name());
    KeyValueFormatOptions.putBytes(json, "key", object.key());
    change
        .before()
        .ifPresent(version -> json.putObject("before").put("revision", version.revision()));
    change
        .after()
        .ifPresent(version -> json.putObject("after").put("revision", version.revision()));
    problem(change).ifPresent(cause -> json.put("problem", cause));
    json.putArray("fields").addAll(fields.stream().map(ObjectChangePrinter::json).toList());
    return json;
  }

  private static ObjectNode json(FieldChange field) {
    ObjectNode json = JsonTrees.object().put("path", field.path().toString());
    field.before().ifPresent(value -> json.set("before", value));
    field.after().ifPresent(value -> json.set("after", value));
    field.author().manager().ifPresent(manager -> json.put("manager", manager));
    field.author().time().ifPresent(time -> json.put("time", time.toString()));
    field.author().revision().ifPresent(revision -> json.put("revision", revision));
    return json;
  }

  private static Optional<String> problem(ObjectChange change) {
    return change.versions().stream()
        .flatMap(version -> version.value().problem().stream())
        .map(DecodedValue.DecodeProblem::cause)
        .findFirst();
  }

  private static String name(ObjectChangeKind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  private void println(String line) {
    out.println(KeyText.visible(line));
  }
}
