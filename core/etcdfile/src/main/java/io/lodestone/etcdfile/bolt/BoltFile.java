package io.lodestone.etcdfile.bolt;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.TruncatedDataException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Opens a bbolt database for reading: a member's {@code db}, or a snapshot file of etcd with its
 * trailer.
 *
 * <p>The file must not change while it is open. It is neither mapped into memory nor cached. So
 * only the cursors take memory, whatever the size of the file. The freelist is not read.
 * Thread-safe.
 */
public final class BoltFile implements AutoCloseable {
  private static final int TRAILER_BYTES = 32;
  private static final int TRAILER_ALIGNMENT = 512;

  /** Small enough to stay in the processor's cache between reading and hashing. */
  private static final int DIGEST_BUFFER_BYTES = 64 << 10;

  private final RawFile file;
  private final BoltMeta meta;

  private BoltFile(RawFile file, BoltMeta meta) {
    this.file = file;
    this.meta = meta;
  }

  /**
   * Opens {@code path} at its newest valid transaction. Throws a {@link CorruptDataException}
   * without a valid meta page, and a {@link TruncatedDataException} if pages are missing at the
   * end.
   */
  public static BoltFile open(Path path) throws IOException {
    return open(path, path.toString());
  }

  /** The same for a scratch file, which errors refer to by {@code name}. */
  public static BoltFile open(Path path, String name) throws IOException {
    RawFile file = RawFile.open(path, name);
    try {
      BoltMeta meta = new MetaFinder(file).find();
      requireAllPages(file, meta);
      return new BoltFile(file, meta);
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  private static void requireAllPages(RawFile file, BoltMeta meta) {
    if (meta.pages() < BoltLayout.FIRST_DATA_PAGE
        || meta.pages() > Long.MAX_VALUE / BoltLayout.MAX_PAGE_BYTES) {
      throw new CorruptDataException(
          file + ": its meta page counts " + Long.toUnsignedString(meta.pages()) + " pages",
          "the database is damaged; use another copy");
    }
    long needed = meta.pages() * meta.pageSize();
    if (needed > file.size()) {
      throw new TruncatedDataException(
          file
              + " is truncated: it has "
              + file.size()
              + " bytes, but its meta page expects "
              + needed,
          "the copy is incomplete; copy the file again, or use another one");
    }
  }

  /** The bucket that contains all others. */
  public BoltBucket root() {
    return new BoltBucket(file, meta, meta.rootPage(), 0, Optional.empty());
  }

  public int pageSize() {
    return meta.pageSize();
  }

  /** The id of the transaction at which the file was opened. */
  public long txid() {
    return meta.txid();
  }

  /**
   * The bytes of the database's pages: without a trailer, and without the space that a running
   * member reserves.
   */
  public long databaseBytes() {
    return meta.pages() * meta.pageSize();
  }

  /** Whether the file ends with the SHA-256 that etcd appends to a snapshot. */
  public boolean hasTrailer() {
    return file.size() % TRAILER_ALIGNMENT == TRAILER_BYTES;
  }

  /**
   * Reads the complete file once and compares it with its trailer. Throws a {@link
   * TruncatedDataException} for a file without one: it is either a member's database, or a snapshot
   * cut short.
   */
  public void verifyTrailer() throws IOException {
    if (!hasTrailer()) {
      throw new TruncatedDataException(
          file + " (" + file.size() + " bytes) does not end with a snapshot checksum",
          "a copy of a member's db file has no checksum: skip this check for one;"
              + " otherwise copy the file again");
    }
    long end = file.size() - TRAILER_BYTES;
    byte[] computed = digest(end);
    byte[] stored = file.read(end, TRAILER_BYTES);
    if (!Arrays.equals(computed, stored)) {
      throw new CorruptDataException(
          file
              + ": SHA-256 of its first "
              + end
              + " bytes is "
              + HexFormat.of().formatHex(computed)
              + ", its trailer says "
              + HexFormat.of().formatHex(stored),
          "the snapshot was modified after it was taken; use another one");
    }
  }

  private byte[] digest(long end) throws IOException {
    MessageDigest sha256 = sha256();
    ByteBuffer buffer = ByteBuffer.allocateDirect(DIGEST_BUFFER_BYTES);
    for (long at = 0; at < end; at += buffer.limit()) {
      buffer.clear().limit((int) Math.min(buffer.capacity(), end - at));
      file.fill(buffer, at);
      sha256.update(buffer.flip());
    }
    return sha256.digest();
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
