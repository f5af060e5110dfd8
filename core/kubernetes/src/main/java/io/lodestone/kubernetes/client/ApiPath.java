package io.lodestone.kubernetes.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.net.UrlEscapers;
import io.lodestone.kubernetes.resource.ObjectRef;

/**
 * The URL path of an object. Every part is escaped. Immutable.
 *
 * @param namespace empty for a cluster-scoped object
 */
public record ApiPath(String apiVersion, String plural, String namespace, String name) {
  public static ApiPath of(ObjectRef ref, JsonNode object) {
    return new ApiPath(
        object.path("apiVersion").asText(), ref.type().plural(), ref.namespace(), ref.name());
  }

  /** Where a server lists the resources of an API version. */
  public static String discovery(String apiVersion) {
    int slash = apiVersion.indexOf('/');
    return (slash < 0 ? "/api" : "/apis" + segment(apiVersion.substring(0, slash)))
        + segment(apiVersion.substring(slash + 1));
  }

  public String collection() {
    return discovery(apiVersion)
        + (namespace.isEmpty() ? "" : "/namespaces" + segment(namespace))
        + segment(plural);
  }

  public String object() {
    return collection() + segment(name);
  }

  private static String segment(String text) {
    return "/" + UrlEscapers.urlPathSegmentEscaper().escape(text);
  }
}
