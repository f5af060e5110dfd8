package io.lodestone.kubernetes.conversion;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Orders API versions as Kubernetes prefers them: {@code v2, v1, v2beta1, v1beta2, v1alpha1,
 * other}.
 */
final class ApiVersions {
  private static final Pattern VERSION = Pattern.compile("v(\\d{1,8})(?:(alpha|beta)(\\d{1,8}))?");

  static final Comparator<String> PREFERRED_FIRST =
      Comparator.comparingLong(ApiVersions::priority)
          .reversed()
          .thenComparing(Comparator.naturalOrder());

  private ApiVersions() {}

  /** The version of an object, without its group. */
  static String of(JsonNode object) {
    String apiVersion = object.path("apiVersion").asText();
    return apiVersion.substring(apiVersion.indexOf('/') + 1);
  }

  private static long priority(String version) {
    Matcher parts = VERSION.matcher(version);
    if (!parts.matches()) {
      return 0;
    }
    long major = Long.parseLong(parts.group(1)) << 30;
    if (parts.group(2) == null) {
      return (3L << 60) + major;
    }
    return ((parts.group(2).equals("beta") ? 2L : 1L) << 60)
        + major
        + Long.parseLong(parts.group(3));
  }
}
