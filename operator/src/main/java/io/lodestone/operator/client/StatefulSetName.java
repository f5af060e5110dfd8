package io.lodestone.operator.client;

import io.lodestone.settings.InvalidConfigException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Identifies a StatefulSet. Immutable. */
public record StatefulSetName(String namespace, String name) {
  private static final String LABEL = "([a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?)";
  private static final Pattern FORM = Pattern.compile(LABEL + "/" + LABEL);

  /** Parses {@code NAMESPACE/NAME}. */
  public static StatefulSetName parse(String text) {
    Matcher parts = FORM.matcher(text.strip());
    if (!parts.matches()) {
      throw new InvalidConfigException(
          "'" + text + "' is not NAMESPACE/NAME",
          "'kubectl get statefulsets --all-namespaces' shows both");
    }
    return new StatefulSetName(parts.group(1), parts.group(2));
  }

  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
