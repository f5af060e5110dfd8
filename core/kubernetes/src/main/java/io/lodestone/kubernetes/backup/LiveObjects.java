package io.lodestone.kubernetes.backup;

import com.google.protobuf.ByteString;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.kubernetes.resource.KeyLayout;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decodes the rows of a running cluster by the same rules as those of a backup. Custom resources
 * stay as they are stored. Confined to one thread.
 */
public final class LiveObjects {
  private final ObjectReader reader;

  /**
   * @param exists whether the cluster has a key; tells which release its API server is
   */
  public LiveObjects(KeyLayout layout, StorageCodec codec, Predicate<ByteString> exists) {
    this.reader = new ObjectReader(layout, codec, new StoredDiscovery(layout, exists));
  }

  /** Decodes the value of any key; empty if it is no object of an API server. */
  public Optional<DecodedValue> decode(KeyValue row) throws IOException {
    return reader.decode(row, Optional.empty(), type -> Optional.empty());
  }
}
