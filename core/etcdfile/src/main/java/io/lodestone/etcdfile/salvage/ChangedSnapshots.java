package io.lodestone.etcdfile.salvage;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Finds the snapshots that do not match their SHA-256, and repairs one from another copy if they
 * have lost different sectors. Confined to one thread.
 */
final class ChangedSnapshots {
  private static final int SECTOR_BYTES = 512;
  private static final int TRAILER_BYTES = 32;
  private static final int BLOCK_BYTES = 64 << 10;

  private final Path scratch;

  ChangedSnapshots(Path scratch) {
    this.scratch = scratch;
  }

  /** Returns false for a file without a checksum, such as a member's database. */
  static boolean failsChecksum(Path file) throws IOException {
    long size = Files.size(file);
    return size % SECTOR_BYTES == TRAILER_BYTES
        && !MoreFiles.asByteSource(file)
            .slice(0, size - TRAILER_BYTES)
            .hash(Hashing.sha256())
            .equals(trailer(file));
  }

  private static HashCode trailer(Path file) throws IOException {
    return HashCode.fromBytes(
        MoreFiles.asByteSource(file).slice(Files.size(file) - TRAILER_BYTES, TRAILER_BYTES).read());
  }

  /** Takes a file that fails its checksum. Returns a repaired one if that passes. */
  Optional<Path> add(Path file) throws IOException {
    // All copies with the same trailer are laid over each other.
    Path all = scratch.resolve(trailer(file) + ".db");
    boolean first = Files.notExists(all);
    try (InputStream in = Files.newInputStream(file);
        RandomAccessFile out = new RandomAccessFile(all.toFile(), "rw")) {
      out.setLength(Files.size(file));
      byte[] known = new byte[BLOCK_BYTES];
      for (byte[] block = in.readNBytes(BLOCK_BYTES);
          block.length > 0;
          block = in.readNBytes(BLOCK_BYTES)) {
        out.readFully(known, 0, block.length);
        for (int i = 0; i < block.length; i++) {
          block[i] |= known[i];
        }
        out.seek(out.getFilePointer() - block.length);
        out.write(block);
      }
    }
    return first || failsChecksum(all) ? Optional.empty() : Optional.of(all);
  }
}
