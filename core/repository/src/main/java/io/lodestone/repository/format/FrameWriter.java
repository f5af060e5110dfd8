package io.lodestone.repository.format;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AlarmState;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.MemberState;
import io.lodestone.revisions.StreamItem.RoleState;
import io.lodestone.revisions.StreamItem.UserState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes stream items into frames (compressed blocks), and collects the frames until {@link
 * #take}. A value is copied only once, into the frame's uncompressed bytes. Holds native memory
 * until closed. Confined to one thread.
 */
public final class FrameWriter implements AutoCloseable {
  /** Kind byte and the varints of the longest item, without its bytes. */
  private static final int MAX_OVERHEAD = 1 + 10 * 4;

  /** A search reads whole frames, so they are sized to compress to about this many bytes. */
  private static final int PACKED_BYTES = 64 << 10;

  /** Smaller frames would compress worse and more slowly. */
  private static final int LEAST_PLAIN_BYTES = 128 << 10;

  private final FrameMemory memory = new FrameMemory();
  private final FrameCompressor compressor;
  private final int targetBytes;
  private byte[] plain;

  /** The buffer of the frame that is being compressed; afterwards free for the next but one. */
  private byte[] spare = new byte[0];

  private int length;

  /** The plain bytes at which the current frame is closed. */
  private int limit;

  private boolean beganFrame;
  private long lastMain;
  private long lastSeconds;

  private final List<ByteString> frames = new ArrayList<>();
  private long bytes;
  private int lastFrameBytes;
  private long records;
  private long items;
  private long uncompressedBytes;

  /**
   * @param targetBytes the most plain bytes at which a frame is closed; {@link
   *     CompressedFrames#TARGET_BYTES} or less
   * @param level of zstd's compression
   */
  public FrameWriter(int targetBytes, int level) {
    this.compressor = new FrameCompressor(level, memory);
    this.targetBytes = targetBytes;
    this.limit = Math.min(targetBytes, 2 * LEAST_PLAIN_BYTES);
    this.plain = new byte[targetBytes + MAX_OVERHEAD];
  }

  /** Takes the next item; throws a LodestoneException if it is longer than 32 MiB. */
  public void add(StreamItem item) {
    items++;
    if (item instanceof RevisionRecord record) {
      add(record);
    } else if (item instanceof Complete mark) {
      add(mark);
    } else if (item instanceof Compaction compaction) {
      begin(FrameItemType.COMPACTION, 0);
      zigzag(compaction.scheduled());
      zigzag(compaction.finished());
    } else if (item instanceof LeaseState lease) {
      begin(FrameItemType.LEASE, 0);
      zigzag(lease.id().value());
      zigzag(lease.grantedTtlSeconds());
      zigzag(lease.remainingTtlSeconds());
    } else if (item instanceof LeaseGone gone) {
      begin(FrameItemType.LEASE_GONE, 0);
      zigzag(gone.id().value());
    } else if (item instanceof AuthState auth) {
      begin(FrameItemType.AUTH, 0);
      varint(auth.enabled() ? 1 : 0);
      varint(auth.authRevision());
    } else if (item instanceof UserState user) {
      message(FrameItemType.USER, user.user().toByteString());
    } else if (item instanceof RoleState role) {
      message(FrameItemType.ROLE, role.role().toByteString());
    } else if (item instanceof AlarmState alarm) {
      message(FrameItemType.ALARM, alarm.alarm().toByteString());
    } else if (item instanceof MemberState member) {
      message(FrameItemType.MEMBER, member.member().toByteString());
    } else {
      throw new IllegalArgumentException("does not belong into a frame: " + item);
    }
  }

  private void add(RevisionRecord record) {
    records++;
    ByteString value = record.value();
    begin(record.tombstone() ? FrameItemType.TOMBSTONE : FrameItemType.RECORD, value.size());
    varint(record.main() - lastMain);
    lastMain = record.main();
    varint(record.revision().sub());
    bytes(value);
  }

  private void add(Complete mark) {
    Instant at = mark.at();
    begin(FrameItemType.COMPLETE, 0);
    zigzag(mark.revision() - lastMain);
    zigzag(at.getEpochSecond() - lastSeconds);
    varint(at.getNano());
    lastSeconds = at.getEpochSecond();
  }

  private void message(byte kind, ByteString message) {
    begin(kind, message.size());
    bytes(message);
  }

  /**
   * Stored bytes of the full frames. One that is still being compressed counts like the one before
   * it.
   */
  public long bytes() {
    return bytes + (compressor.isStarted() ? lastFrameBytes : 0);
  }

  /** Whether the item that was added last is the first of its frame. */
  public boolean beganFrame() {
    return beganFrame;
  }

  /** Finishes the current frame, and returns all frames. The writer is empty afterwards. */
  public CompressedFrames take() {
    return lend().frames();
  }

  /**
   * Frames whose memory the writer can use again.
   *
   * @param giveBack may be run once, on any thread, when nothing refers to the frames any more
   */
  public record Loan(CompressedFrames frames, Runnable giveBack) {}

  /** Like {@link #take}, for a caller that needs the frames only for a while. */
  public Loan lend() {
    finishFrame();
    CompressedFrames taken =
        new CompressedFrames(
            ByteString.copyFrom(frames), frames.size(), records, items, uncompressedBytes);
    frames.clear();
    bytes = 0;
    records = 0;
    items = 0;
    uncompressedBytes = 0;
    List<byte[]> blocks = memory.takeUsed();
    return new Loan(taken, () -> memory.giveBack(blocks));
  }

  private void begin(byte kind, int variableBytes) {
    int most = MAX_OVERHEAD + variableBytes;
    if (most > CompressedFrames.MAX_PLAIN_BYTES) {
      throw new LodestoneException(
          "an item of "
              + variableBytes
              + " bytes is too large for the repository, whose limit is "
              + (CompressedFrames.MAX_PLAIN_BYTES - MAX_OVERHEAD),
          "find the key with this value and split it; etcd's own default limit is 1.5 MiB");
    }
    if (length + most > limit) {
      finishFullFrame();
    }
    if (most > plain.length) {
      plain = new byte[most];
    }
    beganFrame = length == 0;
    plain[length++] = kind;
  }

  /** Compresses the frame while the next one is filled, unless it holds an oversized item. */
  private void finishFullFrame() {
    if (length == 0 || plain.length > targetBytes + MAX_OVERHEAD) {
      finishFrame();
      return;
    }
    compressor.await().ifPresent(this::collect);
    compressor.start(plain, length);
    byte[] free = spare.length == 0 ? new byte[plain.length] : spare;
    spare = plain;
    plain = free;
    beginFrame();
  }

  private void finishFrame() {
    compressor.await().ifPresent(this::collect);
    if (length > 0) {
      collect(compressor.compress(plain, length));
      beginFrame();
    }
  }

  private void collect(ByteString frame) {
    frames.add(frame);
    bytes += frame.size();
    lastFrameBytes = frame.size();
    long plainBytes = frame.asReadOnlyByteBuffer().slice().getInt(Integer.BYTES);
    long fitting = Math.max(LEAST_PLAIN_BYTES, plainBytes * PACKED_BYTES / frame.size());
    limit = (int) Math.min(targetBytes, fitting);
  }

  private void beginFrame() {
    uncompressedBytes += length;
    length = 0;
    lastMain = 0;
    lastSeconds = 0;
    if (plain.length > targetBytes + MAX_OVERHEAD) {
      plain = new byte[targetBytes + MAX_OVERHEAD];
    }
  }

  /** The checksum of the frame at {@code offset}: of its two lengths and its packed bytes. */
  static int checksum(CRC32C crc, byte[] object, int offset, int packedLength) {
    crc.reset();
    crc.update(object, offset, 8);
    crc.update(object, offset + CompressedFrames.HEADER_LENGTH, packedLength);
    return (int) crc.getValue();
  }

  private void bytes(ByteString value) {
    varint(value.size());
    value.copyTo(plain, length);
    length += value.size();
  }

  private void zigzag(long value) {
    varint((value << 1) ^ (value >> 63));
  }

  private void varint(long value) {
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      plain[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    plain[length++] = (byte) rest;
  }

  @Override
  public void close() {
    compressor.close();
    memory.clear();
  }
}
