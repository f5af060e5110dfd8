package io.lodestone.kubernetes.conversion;

import static io.lodestone.kubernetes.codec.JsonTrees.move;
import static io.lodestone.kubernetes.codec.JsonTrees.objectAt;
import static io.lodestone.kubernetes.codec.JsonTrees.rename;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.lodestone.kubernetes.codec.JsonTrees;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Moves the fields that a newer API version of a built-in kind has in another place. */
final class FieldConversions {
  private static final Map<String, String> EVENT_FIELDS =
      Map.of(
          "involvedObject", "regarding",
          "message", "note",
          "reportingComponent", "reportingController",
          "source", "deprecatedSource",
          "firstTimestamp", "deprecatedFirstTimestamp",
          "lastTimestamp", "deprecatedLastTimestamp",
          "count", "deprecatedCount");

  private FieldConversions() {}

  /** Changes {@code object} from one version, without its group, to another. */
  static void apply(ObjectNode object, String from, String to) throws IOException {
    ObjectNode spec = objectAt(object, "spec");
    String kind = object.path("kind").asText();
    if (kind.equals("Event")) {
      EVENT_FIELDS.forEach((name, newName) -> rename(object, name, newName));
    } else if (kind.equals("HorizontalPodAutoscaler") && from.equals("v1")) {
      AutoscalerConversion.toV2(object);
    } else if (kind.equals("PriorityLevelConfiguration") && Set.of("v1", "v1beta3").contains(to)) {
      rename(objectAt(spec, "limited"), "assuredConcurrencyShares", "nominalConcurrencyShares");
      JsonTrees.removeEntries(
          objectAt(object, "metadata"),
          "annotations",
          List.of("flowcontrol.k8s.io/v1beta3-preserve-zero-concurrency-shares"));
    } else if (from.equals("v1beta1") && ApiVersions.PREFERRED_FIRST.compare(to, from) < 0) {
      fromV1beta1(kind, object, spec);
    }
  }

  private static void fromV1beta1(String kind, ObjectNode object, ObjectNode spec) {
    switch (kind) {
      case "CustomResourceDefinition" -> definition(spec);
      case "Ingress" -> ingress(spec);
      case "EndpointSlice" -> object.path("endpoints").forEach(item -> endpoint(objectAt(item)));
      case "PodDisruptionBudget" -> disruptionBudget(spec);
      case "DaemonSet" -> daemonSet(object, spec);
      case "ResourceClaim" -> deviceRequests(spec);
      case "ResourceClaimTemplate" -> deviceRequests(objectAt(spec, "spec"));
      case "ResourceSlice" -> spec.path("devices").forEach(item -> device(objectAt(item)));
      default -> {} // the versions of the other kinds have the same fields
    }
  }

  /** In v1beta1, what all versions of a custom resource share stands once, beside them. */
  static void definition(ObjectNode spec) {
    ObjectNode shared = JsonTrees.object();
    move(spec, "validation", shared, "schema");
    List.of("subresources", "additionalPrinterColumns", "selectableFields")
        .forEach(name -> move(spec, name, shared, name));
    if (spec.path("versions").isEmpty()) {
      spec.putArray("versions")
          .addObject()
          .put("name", spec.path("version").asText())
          .put("served", true)
          .put("storage", true);
    }
    spec.remove("version");
    for (JsonNode version : spec.get("versions")) {
      objectAt(version).setAll(shared);
      version
          .path("additionalPrinterColumns")
          .forEach(column -> rename(objectAt(column), "JSONPath", "jsonPath"));
    }
    if (spec.path("preserveUnknownFields").asBoolean(true)) {
      spec.put("preserveUnknownFields", true);
    } else {
      spec.remove("preserveUnknownFields");
    }
    ObjectNode conversion = objectAt(spec, "conversion");
    if (conversion.has("webhookClientConfig")) {
      ObjectNode webhook = conversion.putObject("webhook");
      move(conversion, "webhookClientConfig", webhook, "clientConfig");
      move(conversion, "conversionReviewVersions", webhook, "conversionReviewVersions");
    }
  }

  private static void ingress(ObjectNode spec) {
    for (JsonNode found : spec.findValues("backend")) {
      ObjectNode backend = objectAt(found);
      JsonNode port = backend.path("servicePort");
      if (backend.has("serviceName")) {
        ObjectNode service = backend.putObject("service");
        move(backend, "serviceName", service, "name");
        move(
            backend,
            "servicePort",
            service.putObject("port"),
            port.isTextual() ? "name" : "number");
      }
      backend.remove("servicePort");
    }
    rename(spec, "backend", "defaultBackend");
    spec.findParents("backend")
        .forEach(
            path ->
                objectAt(path).putIfAbsent("pathType", TextNode.valueOf("ImplementationSpecific")));
  }

  private static void endpoint(ObjectNode endpoint) {
    ObjectNode topology = objectAt(endpoint, "topology");
    move(topology, "topology.kubernetes.io/zone", endpoint, "zone");
    if (topology.path("kubernetes.io/hostname").equals(endpoint.get("nodeName"))) {
      topology.remove("kubernetes.io/hostname");
    }
    rename(endpoint, "topology", "deprecatedTopology");
  }

  /** An empty selector matches no pod in v1beta1 and all in v1. A label marks the other meaning. */
  private static void disruptionBudget(ObjectNode spec) {
    if (JsonTrees.object().equals(spec.get("selector"))) {
      spec.set("selector", emptySelectorMark("Exists"));
    } else if (emptySelectorMark("DoesNotExist").equals(spec.get("selector"))) {
      spec.putObject("selector");
    }
  }

  private static ObjectNode emptySelectorMark(String operator) {
    ObjectNode selector = JsonTrees.object();
    selector
        .putArray("matchExpressions")
        .addObject()
        .put("key", "pdb.kubernetes.io/deprecated-v1beta1-empty-selector-match")
        .put("operator", operator);
    return selector;
  }

  private static void daemonSet(ObjectNode object, ObjectNode spec) {
    if (spec.has("templateGeneration")) {
      objectAt(object, "metadata")
          .withObjectProperty("annotations")
          .put(
              "deprecated.daemonset.template.generation",
              spec.remove("templateGeneration").asText());
    }
  }

  private static void deviceRequests(ObjectNode claimSpec) {
    for (JsonNode item : claimSpec.path("devices").path("requests")) {
      ObjectNode request = objectAt(item);
      ObjectNode exactly = request.deepCopy().without("name");
      if (!request.retain("name", "firstAvailable").has("firstAvailable")) {
        request.set("exactly", exactly);
      }
    }
  }

  private static void device(ObjectNode device) {
    device.setAll(objectAt(device, "basic"));
    device.remove("basic");
  }
}
