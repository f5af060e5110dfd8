package io.lodestone.repository.format;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * An object of a backup as it is stored: magic, version, header, content (frames or an index) and
 * hash. Immutable.
 *
 * @param bytes the complete object
 * @param hash the hash of all bytes before the hash itself
 */
public record SealedObject(ByteString bytes, Sha256 hash) {
  /** The version of objects that use none of the later additions. */
  static final int FIRST_VERSION = 1;

  /** Adds spans. */
  static final int SPAN_VERSION = 2;

  /** Adds encrypted contents. */
  static final int ENCRYPTED_VERSION = 3;

  /** Adds histories of the keys below a prefix. */
  static final int PREFIX_VERSION = 4;

  /** Adds compressed lease tables. */
  static final int PACKED_LEASES_VERSION = 5;

  static final int NEWEST_VERSION = PACKED_LEASES_VERSION;

  /** In an encrypted part, says that its entry is encrypted too. Earlier builds wrote 3. */
  static final int ENCRYPTED_ENTRY_VERSION = 4;

  static final int PREFIX_LENGTH = 16;
  static final int CHECKSUM_LENGTH = 4;
  static final int MAX_HEADER_BYTES = 8 << 20;

  /** The largest size of an object; a reader holds one or two in memory. */
  public static final int MAX_BYTES = 64 << 20;

  /** All bytes but the header and the frames. */
  static final int ENVELOPE_BYTES = PREFIX_LENGTH + CHECKSUM_LENGTH + Sha256.LENGTH;

  static final ByteString ENTRY_MAGIC = ByteString.copyFromUtf8("LODELOG\n");
  static final ByteString PART_MAGIC = ByteString.copyFromUtf8("LODEPRT\n");
  static final ByteString KEYS_MAGIC = ByteString.copyFromUtf8("LODEKEY\n");
  static final ByteString INDEX_MAGIC = ByteString.copyFromUtf8("LODEIDX\n");
  static final ByteString INSPECTION_MAGIC = ByteString.copyFromUtf8("LODEINS\n");
  static final ByteString FILE_SET_MAGIC = ByteString.copyFromUtf8("LODEFIL\n");

  public static SealedObject entry(
      ContentCipher cipher, EntryHeader header, CompressedFrames frames) {
    return encode(cipher, ENTRY_MAGIC, version(header), header, frames.bytes());
  }

  private static int version(EntryHeader header) {
    if (header.base().flatMap(BaseHeaderFields::prefix).isPresent()) {
      return PREFIX_VERSION;
    }
    if (header.leases().packedTable().isPresent()) {
      return PACKED_LEASES_VERSION;
    }
    return header.span().isPresent() ? SPAN_VERSION : FIRST_VERSION;
  }

  public static SealedObject part(
      ContentCipher cipher, PartHeader header, CompressedFrames frames) {
    int version = cipher.newest().isPresent() ? ENCRYPTED_ENTRY_VERSION : FIRST_VERSION;
    return encode(cipher, PART_MAGIC, version, header, frames.bytes());
  }

  /** The sorted index that is stored under {@code name}. */
  static SealedObject sortedIndex(ContentCipher cipher, String name, ByteString index) {
    FrameStatistics content = new FrameStatistics(0, index.size(), 0, 0, 0);
    SortedIndexHeader header = new SortedIndexHeader(name, content, Optional.empty());
    return encode(cipher, INDEX_MAGIC, FIRST_VERSION, header, index);
  }

  /** The inspection record that is stored under {@code name}. */
  public static SealedObject inspection(ContentCipher cipher, String name, ByteString findings) {
    FrameStatistics content = new FrameStatistics(0, findings.size(), 0, 0, 0);
    InspectionHeader header = new InspectionHeader(name, content, Optional.empty());
    return encode(cipher, INSPECTION_MAGIC, FIRST_VERSION, header, findings);
  }

  /** The kept files that are stored under {@code name}. */
  public static SealedObject fileSet(ContentCipher cipher, String name, ByteString files) {
    FrameStatistics content = new FrameStatistics(0, files.size(), 0, 0, 0);
    FileSetHeader header = new FileSetHeader(name, content, Optional.empty());
    return encode(cipher, FILE_SET_MAGIC, FIRST_VERSION, header, files);
  }

  /** A BASE or SEGMENT is encrypted even if it is empty, since that authenticates its header. */
  private static boolean isEncryptable(ObjectHeader header, ByteString content) {
    return !content.isEmpty()
        || (header instanceof EntryHeader entry
            && (entry.kind() == EntryHeader.Kind.BASE || entry.kind() == EntryHeader.Kind.SEGMENT));
  }

  /** Encrypts the content if the cipher has a key. */
  private static SealedObject encode(
      ContentCipher cipher,
      ByteString magic,
      int version,
      ObjectHeader header,
      ByteString content) {
    Optional<Encryption> by = isEncryptable(header, content) ? cipher.newest() : Optional.empty();
    if (by.isEmpty()) {
      return encode(head(magic, version, header), content);
    }
    ByteString head = head(magic, Math.max(version, ENCRYPTED_VERSION), header.encrypted(by.get()));
    return encode(head, cipher.encrypt(content, head));
  }

  private static SealedObject encode(ByteString head, ByteString content) {
    ByteString body = head.concat(checksum(head)).concat(content);
    Sha256 hash = Sha256.of(body);
    return new SealedObject(body.concat(hash.bytes()), hash);
  }

  private static ByteString head(ByteString magic, int version, ObjectHeader header) {
    ByteString json = HeaderJson.write(header);
    if (json.size() > MAX_HEADER_BYTES) {
      throw new IllegalStateException("a header of " + json.size() + " bytes is too long");
    }
    ByteBuffer prefix = ByteBuffer.allocate(PREFIX_LENGTH);
    prefix.put(magic.asReadOnlyByteBuffer()).putInt(version).putInt(json.size()).flip();
    return ByteString.copyFrom(prefix).concat(json);
  }

  private static ByteString checksum(ByteString head) {
    CRC32C crc = new CRC32C();
    crc.update(head.toByteArray());
    return ByteString.copyFrom(
        ByteBuffer.allocate(CHECKSUM_LENGTH).putInt((int) crc.getValue()).flip());
  }

  /**
   * Whether the remaining {@code size} bytes of {@code in} end with the hash of all bytes before
   * it, as every object does.
   */
  public static boolean endsWithItsHash(InputStream in, long size) throws IOException {
    return size > ENVELOPE_BYTES
        && Sha256.of(in, size - Sha256.LENGTH).bytes().equals(ByteString.readFrom(in));
  }
}
