package io.lodestone.restore;

import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * A {@link Restore} whose snapshot is fetched and unpacked already, so that it can be read several
 * times. Closing deletes the unpacked file. Confined to one thread.
 */
@NullMarked
public final class PreparedRestore implements AutoCloseable {
  private final Restore restore;
  private final Closeable unpacked;

  PreparedRestore(Restore restore, Closeable unpacked) {
    this.restore = restore;
    this.unpacked = unpacked;
  }

  /** Returns the restore, which can be used until this is closed. */
  public Restore restore() {
    return restore;
  }

  @Override
  public void close() throws IOException {
    unpacked.close();
  }
}
