package io.lodestone.kubernetes.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.kubernetes.conversion.ApiDiscovery;
import io.lodestone.kubernetes.conversion.BuiltInConverter;
import io.lodestone.kubernetes.conversion.CustomResourceDefinition;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.kubernetes.resource.ResourceType;
import java.io.IOException;
import java.util.Optional;

/** Turns a key's row into the object that an API server would serve. Confined to one thread. */
final class ObjectReader {
  private final KeyLayout layout;
  private final StorageCodec codec;
  private final ApiDiscovery discovery;
  private final BuiltInConverter converter;

  /** Finds the definition of a custom type. Without one, its objects stay as they are stored. */
  @FunctionalInterface
  interface DefinitionLookup {
    Optional<CustomResourceDefinition> of(ResourceType type) throws IOException;
  }

  ObjectReader(KeyLayout layout, StorageCodec codec, ApiDiscovery discovery) {
    this.layout = layout;
    this.codec = codec;
    this.discovery = discovery;
    this.converter = new BuiltInConverter(codec, discovery);
  }

  /** Decodes the value of any key; empty if it is no object of an API server. */
  Optional<DecodedValue> decode(
      KeyValue row, Optional<String> version, DefinitionLookup definitions) throws IOException {
    Optional<ObjectRef> ref = layout.parse(row.getKey());
    if (ref.isEmpty() && !StorageCodec.hasMagic(row.getValue())) {
      return Optional.empty();
    }
    Optional<DecodedValue> value = codec.decode(row.getKey(), row.getValue(), discovery);
    if (value.isPresent() && ref.isPresent()) {
      value = Optional.of(convert(value.get(), ref.get(), version, definitions));
    }
    return value.map(decoded -> withResourceVersion(decoded, row));
  }

  /** Decodes the value of an object's key. */
  KubernetesObject read(
      ObjectRef ref, KeyValue row, Optional<String> version, DefinitionLookup definitions)
      throws IOException {
    DecodedValue stored =
        codec
            .decode(row.getKey(), row.getValue(), discovery)
            .orElseGet(
                () ->
                    DecodedValue.damaged(
                        JsonTrees.object(), "the value is not a Kubernetes object"));
    DecodedValue served = withResourceVersion(convert(stored, ref, version, definitions), row);
    return new KubernetesObject(ref, row.getKey(), row.getModRevision(), served);
  }

  private DecodedValue convert(
      DecodedValue stored, ObjectRef ref, Optional<String> version, DefinitionLookup definitions)
      throws IOException {
    if (!stored.readable()) {
      return stored.object().isEmpty() ? stored.withObject(header(ref)) : stored;
    }
    if (ref.type().isCustom()) {
      return definitions
          .of(ref.type())
          .map(definition -> definition.convert(stored, version))
          .orElse(stored);
    }
    return converter.convert(stored, ref.type(), version);
  }

  /** What the key tells of an object whose value is unreadable. */
  private static ObjectNode header(ObjectRef ref) {
    ObjectNode header = JsonTrees.object();
    if (!ref.type().kind().isEmpty()) {
      header.put("kind", ref.type().kind());
    }
    ObjectNode metadata = header.putObject("metadata").put("name", ref.name());
    if (ref.type().namespaced()) {
      metadata.put("namespace", ref.namespace());
    }
    return header;
  }

  private static DecodedValue withResourceVersion(DecodedValue value, KeyValue row) {
    JsonTrees.objectAt(value.object(), "metadata")
        .put("resourceVersion", Long.toString(row.getModRevision()));
    return value;
  }
}
