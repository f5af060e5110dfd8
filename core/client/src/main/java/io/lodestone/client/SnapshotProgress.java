package io.lodestone.client;

import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Receives the progress of a snapshot download. Called often, on the thread that receives the
 * snapshot.
 */
@FunctionalInterface
public interface SnapshotProgress {
  SnapshotProgress SILENT = (receivedBytes, remainingBytes) -> {};

  void received(long receivedBytes, long remainingBytes);

  /** Called when a snapshot begins to arrive in {@code file}. It replaces an unfinished one. */
  default void begun(Path file) {}

  /** Called when the next bytes of that file were written. The buffer is valid during the call. */
  default void stored(ByteBuffer bytes) {}
}
