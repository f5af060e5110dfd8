package io.lodestone.kubernetes.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;
import io.lodestone.settings.InvalidConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A label selector as {@code kubectl -l} takes it, for example {@code app=web,tier in (a,b),!old}.
 * Immutable.
 */
public final class LabelSelector {
  public static final LabelSelector EVERYTHING = new LabelSelector(List.of());

  private static final Pattern REQUIREMENT =
      Pattern.compile(
          "\\s*(?:!\\s*(?<absent>[\\w./-]++)|(?<key>[\\w./-]++)\\s*(?:"
              + "(?<equality>==?|!=)\\s*(?<value>[\\w.-]*)"
              + "|(?<order>[<>])\\s*(?<bound>\\d{1,18})"
              + "|(?<membership>in|notin)\\s*\\((?<values>[\\w.,\\s-]*)\\))?)\\s*(?:,(?!\\s*$)|$)");

  private final List<Predicate<JsonNode>> requirements;

  private LabelSelector(List<Predicate<JsonNode>> requirements) {
    this.requirements = List.copyOf(requirements);
  }

  public static LabelSelector parse(String typed) {
    String text = typed.strip();
    List<Predicate<JsonNode>> requirements = new ArrayList<>();
    Matcher matcher = REQUIREMENT.matcher(text);
    for (int at = 0; at < text.length(); at = matcher.end()) {
      if (!matcher.region(at, text.length()).lookingAt()) {
        throw new InvalidConfigException(
            "'" + text.substring(at) + "' is not a label selector",
            "write it as for kubectl: app=web, app!=web, 'tier in (a,b)', app or '!app', joined by commas");
      }
      requirements.add(requirement(matcher));
    }
    return new LabelSelector(requirements);
  }

  private static Predicate<JsonNode> requirement(Matcher parsed) {
    String key = parsed.group("key");
    if (key == null) {
      String absent = parsed.group("absent");
      return labels -> !labels.has(absent);
    }
    if (parsed.group("order") != null) {
      long bound = Long.parseLong(parsed.group("bound"));
      int sign = parsed.group("order").equals(">") ? 1 : -1;
      return labels ->
          labels.path(key).asText().matches("\\d{1,18}")
              && Long.signum(labels.get(key).asLong() - bound) == sign;
    }
    String operand = parsed.group(parsed.group("equality") == null ? "values" : "value");
    if (operand == null) {
      return labels -> labels.has(key);
    }
    List<String> values = Splitter.on(',').trimResults().splitToList(operand);
    Predicate<JsonNode> among =
        labels -> labels.has(key) && values.contains(labels.get(key).asText());
    return "!=".equals(parsed.group("equality")) || "notin".equals(parsed.group("membership"))
        ? among.negate()
        : among;
  }

  public boolean isEverything() {
    return requirements.isEmpty();
  }

  public boolean matches(JsonNode object) {
    JsonNode labels = object.path("metadata").path("labels");
    return requirements.stream().allMatch(requirement -> requirement.test(labels));
  }
}
