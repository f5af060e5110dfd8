package io.lodestone.repository.format;

/**
 * The counts and sizes of the frames (compressed blocks) in an object, as its header gives them.
 * Immutable.
 *
 * @param frames number of frames
 * @param bytes their stored size
 * @param records number of changes of keys (puts and deletes) in them
 * @param items number of all items in them: changes of keys, leases, users, and marks between
 *     revisions
 * @param uncompressedBytes their size before compression
 */
public record FrameStatistics(
    int frames, long bytes, long records, long items, long uncompressedBytes) {
  public static final FrameStatistics NONE = new FrameStatistics(0, 0, 0, 0, 0);

  public FrameStatistics {
    if (frames < 0 || bytes < 0 || records < 0 || items < 0 || uncompressedBytes < 0) {
      throw new IllegalArgumentException("a count is negative");
    }
  }

  public static FrameStatistics of(CompressedFrames frames) {
    return new FrameStatistics(
        frames.count(),
        frames.bytes().size(),
        frames.records(),
        frames.items(),
        frames.uncompressedBytes());
  }
}
