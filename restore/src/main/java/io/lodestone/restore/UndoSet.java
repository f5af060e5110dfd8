package io.lodestone.restore;

import com.google.protobuf.ByteString;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.deletions.StateBeforeDeletion;
import io.lodestone.restore.keys.UndoneKeys;
import io.lodestone.revisions.spill.EntryCursor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Offers the set that a repository has found to a restore of keys. Confined to one thread. */
@NullMarked
record UndoSet(StateBeforeDeletion found) implements UndoneKeys {
  @Override
  public boolean contains(ByteString key) {
    try {
      return found.contains(key);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public boolean wrote(KeyValue row) {
    try {
      return found.isOfChanges() && found.wrote(row);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void forEachWritten(Consumer<ByteString> visitor) {
    try {
      for (EntryCursor keys = found.changedKeys(); found.isOfChanges() && keys.next(); ) {
        visitor.accept(keys.key());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
