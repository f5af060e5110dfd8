package io.lodestone.restore.archive;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;

/** The kinds of content that are recognized by their first bytes. */
enum ArchiveFormat {
  BOLT,
  ZIP,
  GZIP,
  ZSTD,
  TAR,
  AGE,
  ARMORED_AGE,
  UNKNOWN;

  private static final int BOLT_MAGIC_OFFSET = 16;
  private static final int BOLT_PAGE_BYTES = 4096;
  private static final int TAR_MAGIC_OFFSET = 257;
  private static final byte[] BOLT_MAGIC = HexFormat.of().parseHex("edda0ced");

  /** Reaches the magic number of a database's second meta page. */
  private static final int HEAD_BYTES = BOLT_PAGE_BYTES + BOLT_MAGIC_OFFSET + BOLT_MAGIC.length;

  /** Returns the format of what {@code in} delivers next, and consumes nothing. */
  static ArchiveFormat of(BufferedInputStream in) throws IOException {
    in.mark(HEAD_BYTES);
    byte[] head = in.readNBytes(HEAD_BYTES);
    in.reset();

    if (has(head, 0, HexFormat.of().parseHex("504b0304"))) {
      return ZIP;
    }
    if (has(head, 0, HexFormat.of().parseHex("1f8b08"))) {
      return GZIP;
    }
    if (has(head, 0, HexFormat.of().parseHex("28b52ffd")) || isSkippableZstdFrame(head)) {
      return ZSTD;
    }
    if (has(head, 0, "age-encryption.org/".getBytes(US_ASCII))) {
      return AGE;
    }
    if (has(head, 0, "-----BEGIN AGE ENCRYPTED FILE-----".getBytes(US_ASCII))) {
      return ARMORED_AGE;
    }
    if (has(head, TAR_MAGIC_OFFSET, "ustar".getBytes(US_ASCII))) {
      return TAR;
    }
    // Checked last, since a compressor may copy the magic number to the same offset. One meta page
    // is enough to open a database.
    boolean bolt =
        has(head, BOLT_MAGIC_OFFSET, BOLT_MAGIC)
            || has(head, BOLT_PAGE_BYTES + BOLT_MAGIC_OFFSET, BOLT_MAGIC);
    return bolt ? BOLT : UNKNOWN;
  }

  /** Parallel compressors begin with such a frame. */
  private static boolean isSkippableZstdFrame(byte[] head) {
    return has(head, 1, HexFormat.of().parseHex("2a4d18")) && (head[0] & 0xf0) == 0x50;
  }

  private static boolean has(byte[] head, int offset, byte[] magic) {
    int end = offset + magic.length;
    return end <= head.length && Arrays.equals(head, offset, end, magic, 0, magic.length);
  }

  /** Returns whether content of this format wraps other content. */
  boolean isWrapper() {
    return this != BOLT && this != UNKNOWN;
  }
}
