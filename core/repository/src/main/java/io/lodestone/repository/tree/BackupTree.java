package io.lodestone.repository.tree;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.tree.TreeLevel;
import io.lodestone.repository.contents.BackupState;
import java.io.IOException;
import java.util.Optional;

/**
 * The keys of a backup at one revision, as a tree. The first listing indexes the keys below its
 * prefix, and all listings below that prefix need no further read. A listing elsewhere indexes the
 * keys below the prefix that both have in common. Confined to one thread.
 */
public final class BackupTree implements AutoCloseable {
  private final BackupState state;

  private Optional<MomentIndex> index = Optional.empty();

  public BackupTree(BackupState state) {
    this.state = state;
  }

  /** Returns the first {@code size} keys and folders directly below {@code prefix}. */
  public TreeLevel level(ByteString prefix, int size) throws IOException {
    try {
      if (index.filter(known -> known.has(state.revision(), prefix)).isEmpty()) {
        reindex(prefix);
      }
      return index
          .orElseThrow()
          .level(state.revision(), prefix, ByteString.EMPTY, size)
          .level()
          .orElseThrow();
    } catch (IOException e) {
      close(); // an interrupt closes the index's files, so the next listing begins again
      throw e;
    }
  }

  private void reindex(ByteString wanted) throws IOException {
    ByteString prefix =
        index
            .map(known -> commonPrefix(known.prefix(), wanted))
            .filter(common -> state.covers(KeyRange.prefix(common)))
            .orElse(wanted);
    close();
    index = Optional.of(MomentIndex.of(state, prefix, state.spoolDirectory()));
  }

  private static ByteString commonPrefix(ByteString one, ByteString other) {
    int size = 0;
    while (size < Math.min(one.size(), other.size()) && one.byteAt(size) == other.byteAt(size)) {
      size++;
    }
    return one.substring(0, size);
  }

  /** Deletes the temporary files. */
  @Override
  public void close() {
    index.ifPresent(MomentIndex::close);
    index = Optional.empty();
  }
}
