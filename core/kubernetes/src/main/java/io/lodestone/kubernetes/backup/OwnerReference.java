package io.lodestone.kubernetes.backup;

import com.fasterxml.jackson.databind.JsonNode;

/** One of an object's {@code ownerReferences}. Nobody changes {@code json}. */
public record OwnerReference(JsonNode json) {
  public String apiVersion() {
    return json.path("apiVersion").asText();
  }

  public String kind() {
    return json.path("kind").asText();
  }

  public String name() {
    return json.path("name").asText();
  }

  public String uid() {
    return json.path("uid").asText();
  }

  public boolean isController() {
    return json.path("controller").asBoolean();
  }

  /** Such as {@code Deployment web}. */
  @Override
  public String toString() {
    return kind() + " " + name();
  }
}
