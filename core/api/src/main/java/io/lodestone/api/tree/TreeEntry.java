package io.lodestone.api.tree;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;

/**
 * A key, or a folder that stands for all keys that begin with it. Immutable.
 *
 * @param path the key, or the folder's prefix with its last slash
 * @param modRevision the revision of the key's last change; 0 for a folder
 */
public record TreeEntry(ByteString path, boolean folder, long modRevision) {
  private static final byte SLASH = '/';
  private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

  /** The entry below {@code prefix} that is, or contains, {@code key}. */
  public static TreeEntry of(ByteString prefix, ByteString key, long modRevision) {
    for (int i = prefix.size(); i < key.size(); i++) {
      if (key.byteAt(i) == SLASH) {
        return new TreeEntry(key.substring(0, i + 1), true, 0);
      }
    }
    return new TreeEntry(key, false, modRevision);
  }

  /** The first possible key after this entry and all that it contains. */
  public ByteString next() {
    return folder ? KeyRange.prefix(path).end() : path.concat(ZERO);
  }
}
