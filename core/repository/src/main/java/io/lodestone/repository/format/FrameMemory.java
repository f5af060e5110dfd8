package io.lodestone.repository.format;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * Holds compressed frames in blocks that can be used again.
 *
 * <p>Frames wait until their part is full, and so outlive several young collections. With new
 * arrays for each part, a base spends a tenth of its time in full collections. A block that is
 * never given back is ordinary garbage. Thread-safe.
 */
@NullMarked
final class FrameMemory {
  /** Far smaller than a frame, so that little of each frame is left over. */
  static final int BLOCK_BYTES = 8 << 10;

  private final Deque<byte[]> free = new ArrayDeque<>();
  private List<byte[]> used = new ArrayList<>();

  /** Copies the first {@code length} bytes. What does not fill a block gets an array of its own. */
  synchronized ByteString copy(byte[] source, int length) {
    List<ByteString> pieces = new ArrayList<>();
    int copied = 0;
    for (; length - copied >= BLOCK_BYTES; copied += BLOCK_BYTES) {
      byte[] block = Objects.requireNonNullElseGet(free.poll(), () -> new byte[BLOCK_BYTES]);
      System.arraycopy(source, copied, block, 0, BLOCK_BYTES);
      used.add(block);
      pieces.add(UnsafeByteOperations.unsafeWrap(block));
    }
    pieces.add(ByteString.copyFrom(source, copied, length - copied));
    return ByteString.copyFrom(pieces);
  }

  /** Returns the blocks of all copies since the last call. */
  synchronized List<byte[]> takeUsed() {
    List<byte[]> taken = used;
    used = new ArrayList<>();
    return taken;
  }

  /** Lets later copies overwrite these blocks. */
  synchronized void giveBack(List<byte[]> blocks) {
    free.addAll(blocks);
  }

  /** Leaves the free blocks to the garbage collector. */
  synchronized void clear() {
    free.clear();
  }
}
