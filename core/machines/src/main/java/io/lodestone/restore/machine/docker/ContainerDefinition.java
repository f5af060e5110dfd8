package io.lodestone.restore.machine.docker;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Streams;
import io.lodestone.json.JsonMappers;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.docker.engine.DockerEngine;
import io.lodestone.restore.machine.docker.engine.InspectedContainer;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.root.RootFiles;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/**
 * The requests that make Docker create a container again, with its networks and volumes. It is kept
 * for a container that no file describes; see docs/formats/installation-record.md. Immutable;
 * prints without its secrets.
 */
@NullMarked
record ContainerDefinition(JsonNode json) {
  private static final Set<String> BUILT_IN_NETWORKS = Set.of("bridge", "host", "none");

  static String pathOf(String name) {
    return InstallationRecord.pathOf(name).replaceFirst("\\.json$", ".container-1");
  }

  /** Asks the engine. The result changes only if the container's settings do. */
  static ContainerDefinition of(InspectedContainer found, DockerEngine engine)
      throws IOException, InterruptedException {
    JsonNode inspected = found.json();
    String id = inspected.path("Id").asText();
    ObjectNode json = JsonMappers.plain().createObjectNode();
    ObjectNode container = copy(inspected.path("Config"));
    json.set("container", container);
    container.set("HostConfig", copy(inspected.path("HostConfig")));
    if (found.usesHostNetwork() || id.startsWith(container.path("Hostname").asText())) {
      container.remove("Hostname");
    }
    ContainerImage image = ContainerImage.of(found, engine);
    json.put("imageId", image.id());
    image.digest().ifPresent(digest -> json.put("imageDigest", digest));
    addVolumes(json, inspected, engine);
    addNetworks(json, inspected, engine);
    return new ContainerDefinition(json);
  }

  /** An anonymous volume is mounted by its name, so that its files keep their path. */
  private static void addVolumes(ObjectNode json, JsonNode inspected, DockerEngine engine)
      throws IOException, InterruptedException {
    ArrayNode volumes = json.putArray("volumes");
    ObjectNode host = json.withObject("/container/HostConfig");
    Map<String, String> names = new TreeMap<>();
    for (JsonNode mount : inspected.path("Mounts")) {
      if (mount.path("Type").asText().equals("volume")) {
        names.put(mount.path("Destination").asText(), mount.path("Name").asText());
      }
    }
    for (Map.Entry<String, String> mount : names.entrySet()) {
      String name = mount.getValue();
      JsonNode volume = engine.find("volume", name).orElseGet(json::objectNode);
      ObjectNode request = copy(volume).retain("Driver").put("Name", name);
      volumes.add(request.set("DriverOpts", volume.get("Options")));
      Optional<JsonNode> declared =
          Streams.stream(host.path("Mounts"))
              .filter(one -> one.path("Target").asText().equals(mount.getKey()))
              .findFirst();
      if (declared.isPresent()) {
        ((ObjectNode) declared.get()).put("Source", name);
      } else if (Streams.stream(host.path("Binds"))
          .noneMatch(bind -> bind.asText().startsWith(name + ":"))) {
        host.withArray("/Binds").add(name + ":" + mount.getKey());
      }
    }
  }

  private static void addNetworks(ObjectNode json, JsonNode inspected, DockerEngine engine)
      throws IOException, InterruptedException {
    ArrayNode networks = json.putArray("networks");
    ObjectNode endpoints = json.putObject("endpoints");
    String id = inspected.path("Id").asText();
    for (Map.Entry<String, JsonNode> joined :
        inspected.at("/NetworkSettings/Networks").properties()) {
      ObjectNode endpoint = copy(joined.getValue()).retain("IPAMConfig", "DriverOpts");
      endpoints.set(joined.getKey(), endpoint);
      if (BUILT_IN_NETWORKS.contains(joined.getKey())) {
        continue;
      }
      ArrayNode aliases = endpoint.putArray("Aliases");
      Streams.stream(joined.getValue().path("Aliases"))
          .filter(alias -> !(alias.asText().length() == 12 && id.startsWith(alias.asText())))
          .forEach(aliases::add);
      ObjectNode network =
          copy(engine.find("network", joined.getKey()).orElseGet(json::objectNode))
              .retain("Driver", "EnableIPv6", "IPAM", "Internal", "Attachable", "Options", "Labels")
              .put("Name", joined.getKey());
      // Another network may have taken a subnet that Docker has chosen.
      if (network.path("Driver").asText().equals("bridge")
          && !network.path("EnableIPv6").asBoolean()
          && endpoint.at("/IPAMConfig/IPv4Address").asText().isEmpty()) {
        network.remove("IPAM");
      }
      networks.add(network);
    }
  }

  private static ObjectNode copy(JsonNode node) {
    return node instanceof ObjectNode object
        ? object.deepCopy()
        : JsonMappers.plain().createObjectNode();
  }

  /** Empty if there is none. A damaged one is logged and ignored, as a damaged record is. */
  static Optional<ContainerDefinition> read(Machine machine, String name) throws IOException {
    Optional<String> text = machine.text(pathOf(name));
    try {
      return text.isEmpty()
          ? Optional.empty()
          : Optional.of(new ContainerDefinition(JsonMappers.plain().readTree(text.get())))
              .filter(definition -> !definition.image().name().isEmpty());
    } catch (JsonProcessingException e) {
      // The parser's message may quote a secret.
      LoggerFactory.getLogger(ContainerDefinition.class)
          .atWarn()
          .addKeyValue("file", pathOf(name))
          .log("ignoring an unreadable definition of a container");
      return Optional.empty();
    }
  }

  /** Writes only if something has changed. */
  void save(Machine machine, String name) throws IOException {
    String text = json + "\n";
    if (!machine.text(pathOf(name)).equals(Optional.of(text))) {
      RootFiles.write(machine.resolve(pathOf(name)), text, RootFiles.PRIVATE);
    }
  }

  ContainerImage image() {
    return ContainerImage.of(
        json.at("/container/Image").asText(),
        json.path("imageId").asText(),
        Optional.ofNullable(json.get("imageDigest")).map(JsonNode::asText));
  }

  /** Whether it uses the namespaces, links or volumes of another container, which is not kept. */
  boolean needsOtherContainer() {
    JsonNode host = json.at("/container/HostConfig");
    return !host.path("VolumesFrom").isEmpty()
        || !host.path("Links").isEmpty()
        || List.of("NetworkMode", "PidMode", "IpcMode").stream()
            .anyMatch(mode -> host.path(mode).asText().startsWith("container:"));
  }

  /**
   * Creates the container, and the networks and volumes that are missing. Starts nothing, and needs
   * the image from {@link ImageSupply}.
   */
  void create(DockerEngine engine, String name) throws IOException, InterruptedException {
    ObjectNode container =
        copy(json.path("container")).put("Image", image().findIn(engine).orElse(image().name()));
    for (String kind : List.of("network", "volume")) {
      for (JsonNode request : json.path(kind + "s")) {
        if (engine.find(kind, request.path("Name").asText()).isEmpty()) {
          engine.post("/" + kind + "s/create", request);
        }
      }
    }
    // Before Docker 25, a container is created with one network.
    String mode = container.at("/HostConfig/NetworkMode").asText();
    String first = mode.equals("default") ? "bridge" : mode;
    if (json.path("endpoints").has(first)) {
      container
          .withObject("/NetworkingConfig/EndpointsConfig")
          .set(first, json.path("endpoints").path(first));
    }
    engine.post("/containers/create?name=" + name, container);
  }

  /** Whether {@link #create} may have made this container, which has not yet run. */
  boolean isUnstarted(InspectedContainer found) {
    String mode = "/HostConfig/NetworkMode";
    return found.isNew() && found.json().at(mode).equals(json.at("/container" + mode));
  }

  /** Connects such a container to the networks that it lacks. */
  void connect(DockerEngine engine, InspectedContainer created)
      throws IOException, InterruptedException {
    for (Map.Entry<String, JsonNode> endpoint : json.path("endpoints").properties()) {
      if (!created.json().at("/NetworkSettings/Networks").has(endpoint.getKey())) {
        ObjectNode request = JsonMappers.plain().createObjectNode();
        engine.post(
            "/networks/" + endpoint.getKey() + "/connect",
            request.put("Container", created.name()).set("EndpointConfig", endpoint.getValue()));
      }
    }
  }

  @Override
  public String toString() {
    return image().name();
  }
}
