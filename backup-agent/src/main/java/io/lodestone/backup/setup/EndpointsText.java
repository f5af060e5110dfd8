package io.lodestone.backup.setup;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.lodestone.client.Endpoint;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Edits the lists of endpoints in the text of settings, and keeps all else, also comments. It knows
 * a list on the line of its name, and one with an item on each line. Stateless.
 */
final class EndpointsText {
  private static final Pattern SETTING =
      Pattern.compile("(?m)^( *endpoints:)( +[^\\s#][^#\\n]*(?<! )|(?:\\n *- .*)+)");

  private EndpointsText() {}

  static String format(List<Endpoint> endpoints) {
    return endpoints.stream()
        .map(endpoint -> SettingsDraft.quoted(endpoint.toString()))
        .collect(Collectors.joining(", ", "[", "]"));
  }

  /** Replaces the lists that have exactly the items {@code old}, as they are written. */
  static String replace(String settings, List<String> old, List<Endpoint> endpoints) {
    return SETTING
        .matcher(settings)
        .replaceAll(
            found ->
                Matcher.quoteReplacement(
                    items(found.group(2)).equals(old)
                        ? found.group(1) + " " + format(endpoints)
                        : found.group()));
  }

  /** Returns whether two settings differ in nothing but their endpoints. */
  static boolean areOtherwiseEqual(String one, String other) {
    return SETTING.matcher(one).replaceAll("$1").equals(SETTING.matcher(other).replaceAll("$1"));
  }

  private static List<String> items(String list) {
    String inner = list.strip().replaceFirst("^\\[(.*)]$", "$1").replaceAll("(?m)^ *- | #.*", "");
    return Splitter.on(CharMatcher.anyOf(", \n\"'")).omitEmptyStrings().splitToList(inner);
  }
}
