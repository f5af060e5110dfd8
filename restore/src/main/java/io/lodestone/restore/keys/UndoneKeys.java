package io.lodestone.restore.keys;

import com.google.protobuf.ByteString;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.deletions.StateBeforeDeletion;
import io.lodestone.revisions.spill.EntryCursor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The set of keys that a restore undoes, as a repository has found it. Confined to one thread. */
@NullMarked
public record UndoneKeys(StateBeforeDeletion found) {
  boolean contains(ByteString key) {
    try {
      return found.contains(key);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether a cluster's row was written by the revisions that are undone, and not since. */
  boolean wrote(KeyValue row) {
    try {
      return found.isOfChanges() && found.wrote(row);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Visits the keys that the undone revisions may have created. */
  void forEachWritten(Consumer<ByteString> visitor) {
    try {
      for (EntryCursor keys = found.changedKeys(); found.isOfChanges() && keys.next(); ) {
        visitor.accept(keys.key());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
