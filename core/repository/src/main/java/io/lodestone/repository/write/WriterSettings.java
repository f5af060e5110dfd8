package io.lodestone.repository.write;

import io.lodestone.concurrent.HeapShares;
import io.lodestone.repository.format.CompressedFrames;
import java.time.Clock;
import java.time.Duration;

/**
 * Settings of a {@link RepositoryWriter}. Immutable.
 *
 * @param partBytes compressed bytes at which a piece of content becomes a part, an object of its
 *     own; at most 24 MiB
 * @param frameBytes uncompressed bytes that are compressed together; at most 1 MiB
 * @param compressionLevel level of zstd, from 1 (fastest) to 19 (smallest)
 * @param uploads how many parts are uploaded at a time, 1 to 16; each takes {@code partBytes} of
 *     memory
 * @param heartbeatEvery time between two heartbeats; at most a third of the {@link TakeoverTimeout}
 * @param clock gives the time of heartbeats and of takeovers
 */
public record WriterSettings(
    long partBytes,
    int frameBytes,
    int compressionLevel,
    int uploads,
    Duration heartbeatEvery,
    Clock clock) {
  private static final long MAX_PART_BYTES = 24 << 20;

  /** The most parts that may be in progress at a time. */
  public static final int MAX_UPLOADS = 16;

  /** The highest level of compression. */
  public static final int MAX_LEVEL = 19;

  public static final WriterSettings DEFAULT =
      new WriterSettings(
          8 << 20, CompressedFrames.TARGET_BYTES, 1, 1, Duration.ofSeconds(5), Clock.systemUTC());

  public WriterSettings {
    if (partBytes < 1 || partBytes > MAX_PART_BYTES) {
      throw new IllegalArgumentException("parts of " + partBytes + " bytes");
    }
    if (frameBytes < 1 || frameBytes > CompressedFrames.TARGET_BYTES) {
      throw new IllegalArgumentException("frames of " + frameBytes + " bytes");
    }
    if (compressionLevel < 1 || compressionLevel > MAX_LEVEL) {
      throw new IllegalArgumentException("compression level " + compressionLevel);
    }
    if (uploads < 1 || uploads > MAX_UPLOADS) {
      throw new IllegalArgumentException(uploads + " uploads at a time");
    }
    if (heartbeatEvery.toMillis() < 1) {
      throw new IllegalArgumentException("a heartbeat every " + heartbeatEvery);
    }
  }

  /** The same settings with parts and frames that fit this backup's present share of the heap. */
  WriterSettings withinHeapShare() {
    long buffer = HeapShares.PROCESS.bufferBytes();
    return new WriterSettings(
        Math.min(partBytes, buffer),
        (int) Math.min(frameBytes, buffer / 4),
        compressionLevel,
        uploads,
        heartbeatEvery,
        clock);
  }

  /** The same settings with another level of compression, 1 to 19. */
  public WriterSettings withCompressionLevel(int level) {
    return new WriterSettings(partBytes, frameBytes, level, uploads, heartbeatEvery, clock);
  }

  /** The same settings with another limit for parts in progress at a time, 1 to 16. */
  public WriterSettings withUploads(int count) {
    return new WriterSettings(
        partBytes, frameBytes, compressionLevel, count, heartbeatEvery, clock);
  }
}
