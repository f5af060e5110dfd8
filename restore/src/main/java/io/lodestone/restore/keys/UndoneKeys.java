package io.lodestone.restore.keys;

import com.google.protobuf.ByteString;
import io.lodestone.api.mvccpb.KeyValue;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The set of keys that a restore undoes. Its methods may throw an {@code UncheckedIOException}. */
@NullMarked
public interface UndoneKeys {
  boolean contains(ByteString key);

  /** Whether a cluster's row was written by the revisions that are undone, and not since. */
  boolean wrote(KeyValue row);

  /** Visits the keys that the undone revisions may have created. */
  void forEachWritten(Consumer<ByteString> visitor);
}
