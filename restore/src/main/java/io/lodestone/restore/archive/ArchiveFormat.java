package io.lodestone.restore.archive;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.primitives.Bytes;
import io.lodestone.settings.TextFile;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/** The kinds of content that are recognized by their first bytes. */
enum ArchiveFormat {
  BOLT,
  ZIP,
  GZIP,
  ZSTD,
  BZIP2,
  TAR,
  AGE,
  ARMORED_AGE,

  /** This and the next three are only named, not read. */
  XZ,
  LZ4,
  SEVEN_ZIP,
  RAR,

  /** Text that is shorter than a page, such as a server's error in place of a download. */
  SHORT_TEXT,
  UNKNOWN;

  private static final int BOLT_MAGIC_OFFSET = 16;
  private static final int BOLT_PAGE_BYTES = 4096;
  private static final int TAR_MAGIC_OFFSET = 257;
  private static final byte[] BOLT_MAGIC = HexFormat.of().parseHex("edda0ced");

  /** Reaches the magic number of a database's second meta page. */
  private static final int HEAD_BYTES = BOLT_PAGE_BYTES + BOLT_MAGIC_OFFSET + BOLT_MAGIC.length;

  private static final Map<ArchiveFormat, String> MAGIC_NUMBERS =
      Map.of(
          ZIP,
          "504b0304",
          GZIP,
          "1f8b08",
          ZSTD,
          "28b52ffd",
          XZ,
          "fd377a585a00",
          LZ4,
          "04224d18",
          SEVEN_ZIP,
          "377abcaf271c",
          RAR,
          "526172211a07");
  private static final byte[] BZIP2_BLOCK = HexFormat.of().parseHex("314159265359");

  /** Returns the format of what {@code in} delivers next, and consumes nothing. */
  static ArchiveFormat of(BufferedInputStream in) throws IOException {
    in.mark(HEAD_BYTES);
    byte[] head = in.readNBytes(HEAD_BYTES);
    in.reset();

    for (Map.Entry<ArchiveFormat, String> magic : MAGIC_NUMBERS.entrySet()) {
      if (has(head, 0, HexFormat.of().parseHex(magic.getValue()))) {
        return magic.getKey();
      }
    }
    if (isSkippableZstdFrame(head)) {
      return ZSTD;
    }
    if (has(head, 0, "BZh".getBytes(US_ASCII)) && has(head, 4, BZIP2_BLOCK)) {
      return BZIP2;
    }
    if (has(head, 0, "age-encryption.org/".getBytes(US_ASCII))) {
      return AGE;
    }
    if (TextFile.ascii(head).stripLeading().startsWith("-----BEGIN AGE ENCRYPTED FILE-----")) {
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
    if (bolt) {
      return BOLT;
    }
    return isShortText(head) ? SHORT_TEXT : UNKNOWN;
  }

  private static boolean isShortText(byte[] head) {
    return head.length > 0 && head.length < BOLT_PAGE_BYTES && !Bytes.contains(head, (byte) 0);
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
    return !mayBeDatabase() && this != SHORT_TEXT;
  }

  /** A database whose meta pages are damaged is of no known format. */
  boolean mayBeDatabase() {
    return this == BOLT || this == UNKNOWN;
  }

  /** The program that unpacks this format, if Lodestone does not. */
  Optional<String> foreignProgram() {
    return switch (this) {
      case XZ -> Optional.of("xz");
      case LZ4 -> Optional.of("lz4");
      case SEVEN_ZIP -> Optional.of("7z");
      case RAR -> Optional.of("rar");
      default -> Optional.empty();
    };
  }
}
