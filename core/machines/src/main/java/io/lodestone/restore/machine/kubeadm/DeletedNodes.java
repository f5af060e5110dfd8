package io.lodestone.restore.machine.kubeadm;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.codec.EncryptionConfiguration;
import io.lodestone.kubernetes.codec.KubernetesRelease;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.repository.contents.BackupContents;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;

/** Finds Kubernetes Nodes as they were before they were deleted. */
@NullMarked
public interface DeletedNodes {
  DeletedNodes NONE = name -> Optional.empty();

  /** Returns the Node just before its last deletion; empty if that is unknown or encrypted. */
  Optional<JsonNode> find(String name) throws IOException;

  /** Searches the history of a backup. */
  static DeletedNodes in(BackupContents backup) {
    return name -> {
      ByteString key = ByteString.copyFromUtf8("/registry/minions/" + name);
      AtomicReference<ByteString> previous = new AtomicReference<>();
      AtomicReference<ByteString> deleted = new AtomicReference<>();
      backup.history(
          key,
          0,
          Long.MAX_VALUE,
          (version, row) -> {
            if (version.deleted()) {
              deleted.set(previous.get());
            } else {
              previous.set(row.getValue());
            }
          });
      return Optional.ofNullable(deleted.get())
          .flatMap(
              value ->
                  new StorageCodec(EncryptionConfiguration.NONE)
                      .decode(key, value, KubernetesRelease.NEWEST))
          .filter(DecodedValue::readable)
          .map(DecodedValue::object);
    };
  }
}
