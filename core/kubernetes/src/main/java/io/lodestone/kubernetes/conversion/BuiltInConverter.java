package io.lodestone.kubernetes.conversion;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.kubernetes.resource.ResourceType;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Converts built-in objects to the API version that kubectl shows. An API server stores a type in
 * the previous version for one release after it got a new one, and old objects stay as they are
 * until they are written again. Confined to one thread.
 *
 * <p>The result passes through the schema of its new version. So a field for which that version has
 * no place is never dropped silently: the object then stays as stored, with a warning.
 */
public final class BuiltInConverter {
  private final StorageCodec codec;
  private final ApiDiscovery discovery;
  private final Map<ResourceType, SortedMap<String, Integer>> versionsByType = new HashMap<>();

  public BuiltInConverter(StorageCodec codec, ApiDiscovery discovery) {
    this.codec = codec;
    this.discovery = discovery;
  }

  /**
   * Converts a readable value to {@code version}, or else to the version that the server prefers.
   */
  public DecodedValue convert(DecodedValue stored, ResourceType type, Optional<String> version) {
    DecodedValue converted = changeVersion(stored, type, version);
    ReadDefaults.apply(converted.object());
    return converted;
  }

  private DecodedValue changeVersion(
      DecodedValue stored, ResourceType type, Optional<String> version) {
    String from = stored.object().path("apiVersion").asText();
    String to =
        version.or(() -> preferred(stored.object(), type)).map(type::apiVersion).orElse(from);
    if (to.equals(from) || !type.kind().equals(stored.object().path("kind").asText())) {
      return stored;
    }
    ObjectNode object = stored.object().deepCopy().put("apiVersion", to);
    try {
      if (!versions(type).containsKey(ApiVersions.of(object))) {
        throw new IOException("there is no such version");
      }
      FieldConversions.apply(object, ApiVersions.of(stored.object()), ApiVersions.of(object));
      return stored.withObject(
          codec.decode(ByteString.EMPTY, codec.encode(object), discovery).orElseThrow().object());
    } catch (IOException e) {
      return stored.withProblem(
          "cannot be converted to " + to + ": " + e.getMessage(),
          "it is shown as stored, in " + from);
    }
  }

  /** The best version that the server has; empty if none is better than the stored one. */
  private Optional<String> preferred(ObjectNode object, ResourceType type) {
    String stored = ApiVersions.of(object);
    for (Map.Entry<String, Integer> candidate : versions(type).entrySet()) {
      String version = candidate.getKey();
      String apiVersion = type.apiVersion(version);
      if (apiVersion.equals(object.path("apiVersion").asText())) {
        break;
      }
      // A group's version may be older than the kind in it, as batch/v1 is older than its CronJob.
      boolean served =
          candidate.getValue() == 0
              || (discovery.serves(type.group(), version)
                  && (object
                          .at("/metadata/managedFields")
                          .findValuesAsText("apiVersion")
                          .contains(apiVersion)
                      || discovery.isAtLeast(candidate.getValue())
                      || !discovery.serves(type.group(), stored)));
      if (served) {
        return Optional.of(version);
      }
    }
    return Optional.empty();
  }

  /**
   * The versions of a type, best first, with the first minor release of each; 0 for all releases.
   */
  private SortedMap<String, Integer> versions(ResourceType type) {
    return versionsByType.computeIfAbsent(
        type,
        unknown -> {
          SortedMap<String, Integer> versions = new TreeMap<>(ApiVersions.PREFERRED_FIRST);
          versions.putAll(codec.schema().versions(type.group(), type.kind()));
          if (versions.isEmpty()) {
            versions.put("v1", 0); // definitions and APIServices, which are stored as JSON
          }
          return versions;
        });
  }
}
