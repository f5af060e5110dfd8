package io.lodestone.repository;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;

/** What happens to stored objects. */
public enum Harm {
  FLIPPED_IN_THE_HEADER,
  FLIPPED_AT_THE_END,
  CUT,
  DELETED;

  public void apply(ObjectStore store, String name) throws IOException {
    byte[] bytes;
    try (InputStream in = store.read(name, 0, Integer.MAX_VALUE)) {
      bytes = in.readAllBytes();
    }
    bytes = Arrays.copyOf(bytes, Math.max(1, bytes.length)); // An empty marker gets a stray byte.
    switch (this) {
      case FLIPPED_IN_THE_HEADER -> bytes[Math.min(30, bytes.length - 1)] ^= 0x10;
      case FLIPPED_AT_THE_END -> bytes[bytes.length - 1] ^= 0x10;
      case CUT -> bytes = Arrays.copyOf(bytes, bytes.length / 2);
      case DELETED -> {
        store.delete(name);
        return;
      }
    }
    store.overwrite(name, ByteString.copyFrom(bytes));
  }

  /** The names of all objects below a prefix. */
  public static List<String> names(ObjectStore store, String prefix) throws IOException {
    return Streams.stream(store.list(prefix, "")).map(StoredObject::name).toList();
  }
}
