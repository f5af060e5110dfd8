package io.lodestone.migrate.v2;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import java.util.Optional;

/**
 * Maps nodes of etcd's v2 API to v3 keys. Immutable.
 *
 * @param path the v2 directory to copy, beginning with a slash and not ending with one; empty for
 *     the root
 * @param prefix the beginning of every v3 key; the node's complete v2 path follows it
 * @param keepDirectories whether a directory becomes a key that ends with a slash and has no value;
 *     if not, directories are left out
 */
public record V2Mapping(String path, ByteString prefix, boolean keepDirectories) {
  public V2Mapping {
    if (!path.isEmpty() && (!path.startsWith("/") || path.endsWith("/"))) {
      throw new IllegalArgumentException(
          path + " must begin with a slash, and must not end with one");
    }
  }

  /** The key of a node; empty if it gets none. */
  Optional<ByteString> key(V2Entry entry) {
    if (entry.value().isPresent()) {
      return Optional.of(prefixed(entry.path()));
    }
    return keepDirectories ? Optional.of(prefixed(entry.path() + "/")) : Optional.empty();
  }

  private ByteString prefixed(String node) {
    return prefix.concat(ByteString.copyFromUtf8(node));
  }

  /** All keys that nodes can get. */
  KeyRange range() {
    return KeyRange.prefix(prefixed(path + "/"));
  }
}
