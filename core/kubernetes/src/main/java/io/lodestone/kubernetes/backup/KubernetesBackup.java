package io.lodestone.kubernetes.backup;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.kubernetes.conversion.CustomResourceDefinition;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.kubernetes.resource.ResourceType;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.contents.BackupState;
import io.lodestone.repository.contents.KeyVersion;
import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The backup of a Kubernetes cluster's etcd, with what is needed to find and decode its objects.
 */
public record KubernetesBackup(BackupContents contents, KeyLayout layout, StorageCodec codec) {
  /** Takes the versions of a key. The value is empty for a deletion, and if it is no object. */
  @FunctionalInterface
  public interface HistoryVisitor {
    void version(KeyVersion version, KeyValue row, Optional<DecodedValue> value) throws IOException;
  }

  /** The objects at one revision of this backup; the caller closes them. */
  public ClusterObjects at(BackupState state) {
    return new ClusterObjects(this, state, Optional.empty());
  }

  /** A tracker for the versions of one key. */
  public DeletionTracker newDeletionTracker() {
    return new DeletionTracker(layout, codec);
  }

  /**
   * Visits every version of a key, oldest first. A custom resource is read with the definition that
   * it had then.
   *
   * @param present tells the API versions of built-in types
   * @param version the API version to show; empty for the preferred one
   * @return false if damage may have hidden versions
   */
  @CanIgnoreReturnValue
  public boolean history(
      ByteString key, ClusterObjects present, Optional<String> version, HistoryVisitor visitor)
      throws IOException {
    NavigableMap<Long, CustomResourceDefinition> definitions = definitionsOf(key, present.state());
    return contents.history(
        key,
        0,
        Long.MAX_VALUE,
        (change, row) -> {
          Optional<CustomResourceDefinition> definition =
              Optional.ofNullable(definitions.floorEntry(change.revision()))
                  .or(() -> Optional.ofNullable(definitions.firstEntry()))
                  .map(Map.Entry::getValue);
          visitor.version(change, row, present.reader().decode(row, version, type -> definition));
        });
  }

  /** Every definition that the key's type has had, by revision; none unless it is a custom type. */
  private NavigableMap<Long, CustomResourceDefinition> definitionsOf(
      ByteString key, BackupState state) throws IOException {
    NavigableMap<Long, CustomResourceDefinition> definitions = new TreeMap<>();
    Optional<ByteString> definitionKey =
        layout
            .parse(key)
            .map(ObjectRef::type)
            .filter(ResourceType::isCustom)
            .map(type -> layout.key(type.definition()))
            .filter(found -> state.covers(KeyRange.single(found)));
    if (definitionKey.isPresent()) {
      contents.history(
          definitionKey.get(),
          0,
          Long.MAX_VALUE,
          (change, row) ->
              StoredDefinitions.parse(codec, row)
                  .ifPresent(parsed -> definitions.put(change.revision(), parsed)));
    }
    return definitions;
  }
}
