package io.lodestone.revisions.spill;

import com.google.protobuf.ByteString;
import java.io.IOException;

/**
 * Reads entries in ascending order of their keys, as unsigned bytes. Stands before the first entry
 * at the beginning. Confined to one thread.
 */
public interface EntryCursor {

  /** Moves to the next entry; false if there is none. Must not be called again after that. */
  boolean next() throws IOException;

  /** The key of the current entry. */
  ByteString key();

  /** The value of the current entry, which is read only now. */
  ByteString value() throws IOException;
}
