package io.lodestone.repository.format;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;

/**
 * A sequence of finished frames. A frame is a block of stream items that are compressed together.
 * Immutable.
 *
 * @param bytes the frames one after another, as they are stored
 * @param uncompressedBytes the size of all frames before compression
 */
public record CompressedFrames(
    ByteString bytes, int count, long records, long items, long uncompressedBytes) {
  public static final CompressedFrames NONE = new CompressedFrames(ByteString.EMPTY, 0, 0, 0, 0);

  static final int HEADER_LENGTH = 12;

  /** Plain bytes at which a frame is closed. */
  public static final int TARGET_BYTES = 1 << 20;

  /** The most a frame may unpack to; also the most that one item may take. */
  static final int MAX_PLAIN_BYTES = 32 << 20;

  /** These frames, followed by {@code later}. Copies no bytes. */
  public CompressedFrames concat(CompressedFrames later) {
    return new CompressedFrames(
        bytes.concat(later.bytes),
        count + later.count,
        records + later.records,
        items + later.items,
        uncompressedBytes + later.uncompressedBytes);
  }

  /** Where each frame is within {@link #bytes}. */
  public List<Extent> extents() {
    List<Extent> extents = new ArrayList<>();
    for (int from = 0; from < bytes.size(); ) {
      int packed = bytes.substring(from, from + Integer.BYTES).asReadOnlyByteBuffer().getInt();
      extents.add(new Extent(from, from + HEADER_LENGTH + packed));
      from += HEADER_LENGTH + packed;
    }
    return extents;
  }
}
