package io.lodestone.kubernetes.conversion;

import static io.lodestone.kubernetes.codec.JsonTrees.move;
import static io.lodestone.kubernetes.codec.JsonTrees.objectAt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.lodestone.kubernetes.codec.JsonTrees;
import java.io.IOException;
import java.util.Map;

/**
 * Converts a HorizontalPodAutoscaler from autoscaling/v1 to v2. Version 1 has a field only for CPU
 * utilization. It keeps other metrics, behavior and conditions as JSON in annotations.
 */
final class AutoscalerConversion {
  private static final int DEFAULT_CPU_PERCENT = 80;

  private AutoscalerConversion() {}

  static void toV2(ObjectNode autoscaler) throws IOException {
    ObjectNode spec = objectAt(autoscaler, "spec");
    ArrayNode metrics = spec.putArray("metrics");
    takeAnnotation(autoscaler, "metrics").forEach(metric -> metrics.add(metric(metric, "target")));
    JsonNode cpu = spec.path("targetCPUUtilizationPercentage");
    if (cpu.isNumber() || metrics.isEmpty()) {
      addCpu(metrics, "target", cpu.asInt(DEFAULT_CPU_PERCENT)).put("type", "Utilization");
    }
    spec.remove("targetCPUUtilizationPercentage");
    spec.set("behavior", lowerCaseNames(takeAnnotation(autoscaler, "behavior")));

    ObjectNode status = objectAt(autoscaler, "status");
    ArrayNode current = status.putArray("currentMetrics");
    takeAnnotation(autoscaler, "current-metrics")
        .forEach(metric -> current.add(metric(metric, "current")));
    if (current.isEmpty() && status.has("currentCPUUtilizationPercentage")) {
      addCpu(current, "current", status.get("currentCPUUtilizationPercentage").asInt());
    }
    status.remove("currentCPUUtilizationPercentage");
    status.set("conditions", takeAnnotation(autoscaler, "conditions"));
  }

  private static JsonNode takeAnnotation(ObjectNode autoscaler, String name) throws IOException {
    JsonNode json =
        objectAt(autoscaler, "metadata", "annotations")
            .remove("autoscaling.alpha.kubernetes.io/" + name);
    return json == null
        ? NullNode.instance
        : JsonTrees.parse(ByteString.copyFromUtf8(json.asText()));
  }

  private static ObjectNode addCpu(ArrayNode metrics, String role, int percent) {
    return metrics
        .addObject()
        .put("type", "Resource")
        .putObject("resource")
        .put("name", "cpu")
        .putObject(role)
        .put("averageUtilization", percent);
  }

  /**
   * Converts a metric of the spec, whose role is {@code target}, or of the status: {@code current}.
   */
  private static JsonNode metric(JsonNode metric, String role) {
    ObjectNode source = objectAt(metric, lowerCase(metric.path("type").asText()));
    JsonTrees.rename(source, "target", "describedObject");
    if (source.has("metricName")) {
      ObjectNode identifier = source.putObject("metric");
      move(source, "metricName", identifier, "name");
      move(source, "selector", identifier, "selector");
      move(source, "metricSelector", identifier, "selector");
    }
    ObjectNode value = source.putObject(role);
    move(source, role + "Value", value, "value");
    move(source, "averageValue", value, "averageValue");
    move(source, role + "AverageValue", value, "averageValue");
    move(source, role + "AverageUtilization", value, "averageUtilization");
    if (role.equals("target")) {
      value.put(
          "type",
          value.has("averageUtilization")
              ? "Utilization"
              : value.has("averageValue") ? "AverageValue" : "Value");
    }
    return metric;
  }

  /** The annotation for behavior has Go's field names, which begin with a capital. */
  private static JsonNode lowerCaseNames(JsonNode node) {
    node.forEach(AutoscalerConversion::lowerCaseNames);
    for (String name : node.propertyStream().map(Map.Entry::getKey).toList()) {
      JsonTrees.rename(objectAt(node), name, lowerCase(name));
    }
    return node;
  }

  private static String lowerCase(String name) {
    return name.isEmpty() ? name : Character.toLowerCase(name.charAt(0)) + name.substring(1);
  }
}
