package io.lodestone.kubernetes.backup;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.codec.KubernetesRelease;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.kubernetes.conversion.CustomResourceDefinition;
import io.lodestone.kubernetes.resource.BuiltInTypes;
import io.lodestone.kubernetes.resource.CustomTypes;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.kubernetes.resource.ResourceType;
import io.lodestone.repository.contents.BackupState;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The CustomResourceDefinitions at one revision of a backup. Looks up the first few by their keys.
 * If more are needed, it reads all in one scan, and keeps them in a temporary file: clusters have
 * hundreds, of up to a megabyte each. Confined to one thread.
 */
final class StoredDefinitions implements CustomTypes, AutoCloseable {
  private static final int LOOKUPS_BEFORE_SCAN = 3;
  private static final int CACHED_JSON_BYTES = 1 << 20;

  private final BackupState state;
  private final KeyLayout layout;
  private final StorageCodec codec;
  private final SpillingMap rows;
  private final Cache<String, Optional<CustomResourceDefinition>> parsed =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumWeight(CACHED_JSON_BYTES)
          .weigher(
              (String name, Optional<CustomResourceDefinition> found) ->
                  found.map(CustomResourceDefinition::size).orElse(name.length()))
          .build();
  private int lookups;
  private boolean scanned;

  StoredDefinitions(BackupState state, KeyLayout layout, StorageCodec codec) {
    this.state = state;
    this.layout = layout;
    this.codec = codec;
    this.rows = state.newSorter();
  }

  static Optional<CustomResourceDefinition> parse(StorageCodec codec, KeyValue row) {
    return codec
        .decode(row.getKey(), row.getValue(), KubernetesRelease.NEWEST)
        .filter(DecodedValue::readable)
        .map(value -> new CustomResourceDefinition(value.object()));
  }

  @Override
  public Optional<ResourceType> named(String qualifiedName) throws IOException {
    return definition(qualifiedName).map(CustomResourceDefinition::type);
  }

  @Override
  public List<ResourceType> all() throws IOException {
    scan();
    List<ResourceType> types = new ArrayList<>();
    EntryCursor stored = rows.entries(KeyRange.all());
    while (stored.next()) {
      parse(codec, KeyValue.parseFrom(stored.value()))
          .ifPresent(definition -> types.add(definition.type()));
    }
    return types;
  }

  Optional<CustomResourceDefinition> of(ResourceType type) throws IOException {
    return definition(type.qualifiedName());
  }

  private Optional<CustomResourceDefinition> definition(String name) throws IOException {
    if (parsed.asMap().containsKey(name)) {
      return parsed.asMap().get(name);
    }
    Optional<CustomResourceDefinition> found = row(name).flatMap(row -> parse(codec, row));
    parsed.put(name, found);
    return found;
  }

  /** The stored definition with this name. */
  Optional<KeyValue> row(String name) throws IOException {
    ByteString key = layout.key(new ObjectRef(BuiltInTypes.DEFINITIONS, "", name));
    if (!scanned && lookups++ < LOOKUPS_BEFORE_SCAN && state.covers(KeyRange.single(key))) {
      return state.get(key).map(RevisionRecord::keyValue);
    }
    scan();
    Optional<ByteString> stored = rows.get(key);
    return stored.isEmpty() ? Optional.empty() : Optional.of(KeyValue.parseFrom(stored.get()));
  }

  private void scan() throws IOException {
    KeyRange range = layout.range(BuiltInTypes.DEFINITIONS, "");
    if (!scanned && state.covers(range)) {
      state.rows(
          range,
          row ->
              rows.put(
                  ByteString.copyFrom(row.key().toByteArray()), row.keyValue().toByteString()));
    }
    scanned = true;
  }

  @Override
  public void close() throws IOException {
    rows.close();
  }
}
