package io.lodestone.kubernetes.conversion;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.kubernetes.resource.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads custom resources as an API server does with their definition. It prunes and defaults an
 * object by the schema of the stored version, changes the version, and prunes it again. Immutable.
 */
public final class CustomResourceDefinition {
  private final ObjectNode spec;
  private final boolean prefersStoredVersion;

  /** Takes over a stored definition, of v1beta1 or v1. */
  public CustomResourceDefinition(ObjectNode definition) {
    this(JsonTrees.objectAt(definition, "spec"), false);
    if (ApiVersions.of(definition).equals("v1beta1")) {
      FieldConversions.definition(spec);
    }
    spec.path("versions")
        .forEach(version -> StructuralSchemas.shrink(version.at("/schema/openAPIV3Schema")));
  }

  private CustomResourceDefinition(ObjectNode spec, boolean prefersStoredVersion) {
    this.spec = spec;
    this.prefersStoredVersion = prefersStoredVersion;
  }

  /** Leaves objects in their stored version if that is served. Another one may lack some fields. */
  public CustomResourceDefinition preferringStoredVersion() {
    return new CustomResourceDefinition(spec, true);
  }

  public ResourceType type() {
    JsonNode names = spec.path("names");
    String group = spec.path("group").asText();
    String plural = names.path("plural").asText();
    List<String> aliases = new ArrayList<>(JsonTrees.texts(names.path("shortNames")));
    aliases.add(names.path("singular").asText(plural));
    return new ResourceType(
        group,
        plural,
        names.path("kind").asText(),
        !spec.path("scope").asText().equals("Cluster"),
        aliases,
        JsonTrees.texts(names.path("categories")),
        group + "/" + plural);
  }

  /** The length of what is kept of the definition, as JSON. */
  public int size() {
    return spec.toString().length();
  }

  /** Converts a readable value in place to {@code version}, or else to the best served version. */
  public DecodedValue convert(DecodedValue stored, Optional<String> version) {
    ObjectNode object = stored.object();
    String from = ApiVersions.of(object);
    prune(object, from);
    StructuralSchemas.applyDefaults(object, schemaOf(from));
    List<String> served =
        spec.path("versions")
            .valueStream()
            .filter(one -> one.path("served").asBoolean())
            .map(one -> one.path("name").asText())
            .sorted(ApiVersions.PREFERRED_FIRST)
            .toList();
    String to =
        version.orElse(
            served.isEmpty() || (prefersStoredVersion && served.contains(from))
                ? from
                : served.get(0));
    if (to.equals(from)) {
      return stored;
    }
    if (!served.contains(to)) {
      return stored.withProblem(
          "its definition serves " + String.join(", ", served) + ", not " + to,
          "it is shown as stored, in " + from);
    }
    if (spec.at("/conversion/strategy").asText().equals("Webhook")) {
      return stored.withProblem(
          "only its conversion webhook can convert it to " + to,
          "it is shown as stored, in " + from);
    }
    prune(object.put("apiVersion", type().apiVersion(to)), to);
    return stored;
  }

  private void prune(ObjectNode object, String version) {
    if (!spec.path("preserveUnknownFields").asBoolean() && schemaOf(version).isObject()) {
      StructuralSchemas.pruneResource(object, schemaOf(version));
    }
  }

  /** Whether the version of this object has the subresource, so that only it writes the status. */
  public boolean hasStatusSubresource(ObjectNode object) {
    return version(ApiVersions.of(object)).path("subresources").hasNonNull("status");
  }

  private JsonNode schemaOf(String version) {
    return version(version).at("/schema/openAPIV3Schema");
  }

  private JsonNode version(String version) {
    return spec.path("versions")
        .valueStream()
        .filter(one -> one.path("name").asText().equals(version))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }
}
