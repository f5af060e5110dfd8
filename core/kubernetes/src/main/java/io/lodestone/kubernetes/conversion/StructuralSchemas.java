package io.lodestone.kubernetes.conversion;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.Set;

/** Prunes and defaults custom resources in place, by the OpenAPI schema of their definition. */
final class StructuralSchemas {
  private static final String PRESERVE = "x-kubernetes-preserve-unknown-fields";
  private static final String EMBEDDED = "x-kubernetes-embedded-resource";
  private static final Set<String> RESOURCE_FIELDS = Set.of("apiVersion", "kind", "metadata");

  private StructuralSchemas() {}

  /** Drops descriptions and validations, which are most of a schema and are not needed here. */
  static void shrink(JsonNode schema) {
    if (schema instanceof ObjectNode object) {
      object.retain(
          "properties", "additionalProperties", "items", "default", "nullable", PRESERVE, EMBEDDED);
      schema.path("properties").forEach(StructuralSchemas::shrink);
      shrink(schema.path("additionalProperties"));
      shrink(schema.path("items"));
    }
  }

  /** Removes the fields that the schema does not have. */
  static void pruneResource(ObjectNode resource, JsonNode schema) {
    pruneFields(resource, schema, RESOURCE_FIELDS, schema.path(PRESERVE).asBoolean());
  }

  private static void prune(JsonNode value, JsonNode schema, boolean inPreservedList) {
    boolean preserve = inPreservedList || schema.path(PRESERVE).asBoolean();
    if (value instanceof ObjectNode object) {
      pruneFields(
          object, schema, schema.path(EMBEDDED).asBoolean() ? RESOURCE_FIELDS : Set.of(), preserve);
    } else {
      value.forEach(item -> prune(item, schema.path("items"), preserve));
    }
  }

  private static void pruneFields(
      ObjectNode object, JsonNode schema, Set<String> untouched, boolean preserve) {
    for (String name :
        object
            .propertyStream()
            .map(Map.Entry::getKey)
            .filter(key -> !untouched.contains(key))
            .toList()) {
      JsonNode field = fieldSchema(schema, name);
      if (!field.isMissingNode()) {
        prune(object.get(name), field, false);
      } else if (!preserve) {
        object.remove(name);
      }
    }
  }

  /** Adds missing fields that have a default, which the definition may have got after the write. */
  static void applyDefaults(JsonNode value, JsonNode schema) {
    if (!(value instanceof ObjectNode object)) {
      value.forEach(item -> applyDefaults(item, schema.path("items")));
      return;
    }
    schema
        .path("properties")
        .forEachEntry(
            (name, field) -> {
              if (object.path(name).isNull() && !field.path("nullable").asBoolean()) {
                object.remove(name);
              }
              if (field.has("default") && !object.has(name)) {
                object.set(name, field.get("default").deepCopy());
              }
            });
    object.forEachEntry((name, field) -> applyDefaults(field, fieldSchema(schema, name)));
  }

  private static JsonNode fieldSchema(JsonNode schema, String name) {
    JsonNode declared = schema.path("properties").path(name);
    return declared.isMissingNode() ? schema.path("additionalProperties") : declared;
  }
}
