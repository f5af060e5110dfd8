package io.lodestone.kubernetes.conversion;

import static io.lodestone.kubernetes.codec.JsonTrees.objectAt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

/**
 * Adds what an API server fills in each time it reads an object. Most defaults are stored, since
 * they are also applied to the request. These concern fields that the server changes after that, or
 * that protobuf does not have.
 */
final class ReadDefaults {
  private static final IntNode VOLUME_MODE = IntNode.valueOf(0644);

  private ReadDefaults() {}

  static void apply(ObjectNode object) {
    switch (object.path("kind").asText()) {
      case "PersistentVolume", "PersistentVolumeClaim" ->
          objectAt(object, "status").putIfAbsent("phase", TextNode.valueOf("Pending"));
      case "StatefulSet" ->
          object
              .at("/spec/volumeClaimTemplates")
              .forEach(
                  claim ->
                      objectAt(claim).put("apiVersion", "v1").put("kind", "PersistentVolumeClaim"));
      case "Job" -> jobLabels(object);
      case "Pod" -> object.at("/spec/volumes").forEach(ReadDefaults::tokenVolume);
      default -> {} // stored as it is served
    }
  }

  /** A Job without labels has those of its template, to which the server has added some. */
  private static void jobLabels(ObjectNode job) {
    JsonNode labels = job.at("/spec/template/metadata/labels");
    if (!labels.isEmpty()) {
      objectAt(job, "metadata").putIfAbsent("labels", labels.deepCopy());
    }
  }

  /** Admission adds the volume with the token of the pod's ServiceAccount. */
  private static void tokenVolume(JsonNode volume) {
    objectAt(volume, "secret").putIfAbsent("defaultMode", VOLUME_MODE);
    objectAt(volume, "projected").putIfAbsent("defaultMode", VOLUME_MODE);
  }
}
