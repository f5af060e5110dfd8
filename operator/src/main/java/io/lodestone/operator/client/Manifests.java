package io.lodestone.operator.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.lodestone.api.Harm;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.RepositorySpec;
import io.lodestone.operator.crd.ResourceJson;

/** Builds resources with only the chosen fields, so that the API server supplies the defaults. */
final class Manifests {
  private static final ObjectMapper JSON = ResourceJson.mapper();

  private Manifests() {}

  static ObjectNode of(Class<? extends HasMetadata> type, String namespace, String name) {
    ObjectNode manifest =
        JSON.createObjectNode()
            .put("apiVersion", HasMetadata.getApiVersion(type))
            .put("kind", HasMetadata.getKind(type));
    manifest.putObject("metadata").put("name", name).put("namespace", namespace);
    return manifest;
  }

  static ObjectNode spec(ObjectNode manifest) {
    return manifest.withObjectProperty("spec");
  }

  static JsonNode tree(Object value) {
    return JSON.valueToTree(value);
  }

  static ObjectNode cluster(StatefulSetName set) {
    ObjectNode manifest = of(ClusterResource.class, set.namespace(), set.name());
    spec(manifest).putObject("statefulSet").put("name", set.name());
    return manifest;
  }

  /** Returns a backup with scheduled drills and verifications, in which nothing expires. */
  static ObjectNode backup(StatefulSetName set, String cluster, RepositorySpec repository) {
    ObjectNode manifest = of(BackupResource.class, set.namespace(), set.name());
    spec(manifest).put("cluster", cluster).set("repository", tree(repository));
    if (repository.keysetSecret().isEmpty()) {
      spec(manifest).putArray("accept").add(Harm.Kind.LOST_ENCRYPTION.label());
    }
    spec(manifest)
        .putObject("schedules")
        .put("drill", "daily at 05:00")
        .put("verify", "sundays at 06:00");
    return manifest;
  }
}
