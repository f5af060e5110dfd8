package io.lodestone.api.tree;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;

/**
 * One page of the keys and folders directly below a prefix, in key order. Immutable.
 *
 * @param next where the next page begins; empty if this is the last one
 */
public record TreeLevel(long revision, List<TreeEntry> entries, Optional<ByteString> next) {
  public TreeLevel {
    entries = List.copyOf(entries);
  }

  /** The page of at most {@code size} of the entries {@code found}. */
  public static TreeLevel page(long revision, List<TreeEntry> found, int size) {
    return found.size() > size
        ? new TreeLevel(revision, found.subList(0, size), Optional.of(found.get(size).path()))
        : new TreeLevel(revision, found, Optional.empty());
  }
}
