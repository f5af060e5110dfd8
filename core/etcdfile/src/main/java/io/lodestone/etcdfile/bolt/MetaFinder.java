package io.lodestone.etcdfile.bolt;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.api.UnsupportedFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the valid meta page of a bbolt file. A file has two meta pages. If both are valid, the one
 * with the higher transaction id counts. If one is damaged, the other one counts.
 */
final class MetaFinder {
  private final RawFile file;

  MetaFinder(RawFile file) {
    this.file = file;
  }

  /** The valid meta with the highest transaction id. */
  BoltMeta find() throws IOException {
    if (file.size() < 2L * BoltLayout.MIN_PAGE_BYTES) {
      throw new TruncatedDataException(
          file + " has only " + file.size() + " bytes, too few for a bbolt database",
          "the copy is incomplete; copy the file again, or use another one");
    }
    List<BoltMeta> valid = valid();
    if (valid.isEmpty()) {
      throw noMeta();
    }
    return Collections.max(valid, (a, b) -> Long.compareUnsigned(a.txid(), b.txid()));
  }

  /** Both metas, or those that are valid. */
  List<BoltMeta> valid() throws IOException {
    Optional<BoltMeta> first = readAt(0);
    Optional<BoltMeta> second = first.isPresent() ? readAt(first.get().pageSize()) : searchSecond();
    return Stream.of(first, second).flatMap(Optional::stream).toList();
  }

  /**
   * Looks for the second meta page at every possible page size, since the size is unknown without
   * the first one.
   */
  private Optional<BoltMeta> searchSecond() throws IOException {
    for (int size = BoltLayout.MIN_PAGE_BYTES; size <= BoltLayout.MAX_PAGE_BYTES; size <<= 1) {
      Optional<BoltMeta> meta = readAt(size);
      if (meta.isPresent() && meta.get().pageSize() == size) {
        return meta;
      }
    }
    return Optional.empty();
  }

  private Optional<BoltMeta> readAt(long pageOffset) throws IOException {
    if (pageOffset + BoltLayout.HEADER_BYTES + BoltLayout.META_BYTES > file.size()) {
      return Optional.empty();
    }
    byte[] bytes = file.read(pageOffset + BoltLayout.HEADER_BYTES, BoltLayout.META_BYTES);
    if (!BoltMeta.isValidAt(bytes, 0)) {
      return Optional.empty();
    }
    BoltMeta meta = BoltMeta.decode(bytes, 0);
    if (meta.version() != BoltLayout.VERSION) {
      throw new UnsupportedFormatException(
          file
              + " is a bbolt database of format version "
              + meta.version()
              + "; only version 2 is supported",
          "it was written by a newer etcd: use a newer Lodestone");
    }
    return BoltLayout.isPageSize(meta.pageSize()) ? Optional.of(meta) : Optional.empty();
  }

  private CorruptDataException noMeta() throws IOException {
    return new CorruptDataException(
        file + ": neither meta page (byte offset 0 and one page later) is valid",
        isCompressed()
            ? "the file is compressed (gzip, zip, zstd, xz or bzip2): unpack it first"
            : "the file is not a bbolt database, or both its meta pages are damaged; use"
                + " another copy");
  }

  /** Whether the file begins like one of the usual compressed formats. */
  private boolean isCompressed() throws IOException {
    if (file.size() < Integer.BYTES) {
      return false;
    }
    int start = ByteBuffer.wrap(file.read(0, Integer.BYTES)).getInt();
    return start >>> 16 == 0x1f8b
        || start == 0x504b0304
        || start == 0x28b52ffd
        || start == 0xfd377a58
        || start >>> 8 == 0x425a68;
  }
}
