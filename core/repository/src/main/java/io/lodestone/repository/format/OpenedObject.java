package io.lodestone.repository.format;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.UnsupportedFormatException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * An object of a backup that was read completely and matches its own hash. Encrypted content is
 * decrypted on demand. Confined to one thread.
 *
 * @param <H> the type of the object's header
 */
public final class OpenedObject<H extends ObjectHeader> {
  private static final int VERSION_OFFSET = 8;
  private static final int LENGTH_OFFSET = 12;

  /** More than encryption adds to the content of a part. */
  private static final int ENCRYPTION_OVERHEAD = 16 << 10;

  private final String name;
  private final H header;
  private final byte[] bytes;
  private final int size;
  private final int framesOffset;
  private final Sha256 hash;
  private final ContentCipher cipher;

  /** The decrypted content, once it was needed. */
  private Optional<byte[]> decrypted = Optional.empty();

  private OpenedObject(String name, Head<H> head, byte[] bytes, int size, ContentCipher cipher) {
    this.name = name;
    this.header = head.header;
    this.bytes = bytes;
    this.size = size;
    this.framesOffset = head.bytes.length;
    this.hash = Sha256.of(bytes, hashOffset());
    this.cipher = cipher;
  }

  /** Reads an entry of a backup log from its first byte on; the stream is not closed. */
  public static OpenedObject<EntryHeader> entry(String name, InputStream in, ContentCipher cipher)
      throws IOException {
    return open(name, in, EntryHeader.class, cipher, new ObjectBuffer());
  }

  /**
   * Reads a part from its first byte on; the stream is not closed. The result is valid until
   * another object is read into {@code buffer}.
   */
  public static OpenedObject<PartHeader> part(
      String name, InputStream in, ContentCipher cipher, ObjectBuffer buffer) throws IOException {
    return open(name, in, PartHeader.class, cipher, buffer);
  }

  /**
   * Reads no more than the header of a backup log's entry; its frames and its hash are not read.
   */
  public static EntryHeader entryHeader(String name, InputStream in) throws IOException {
    return head(name, in, EntryHeader.class).header;
  }

  /** Reads a key index from its first byte on; the stream is not closed. */
  public static OpenedObject<KeyIndexHeader> keyIndex(
      String name, InputStream in, ContentCipher cipher) throws IOException {
    return open(name, in, KeyIndexHeader.class, cipher, new ObjectBuffer());
  }

  /** Reads a sorted index from its first byte on; the stream is not closed. */
  public static OpenedObject<SortedIndexHeader> sortedIndex(
      String name, InputStream in, ContentCipher cipher) throws IOException {
    return open(name, in, SortedIndexHeader.class, cipher, new ObjectBuffer());
  }

  /** Reads an inspection record from its first byte on; the stream is not closed. */
  public static OpenedObject<InspectionHeader> inspection(
      String name, InputStream in, ContentCipher cipher) throws IOException {
    return open(name, in, InspectionHeader.class, cipher, new ObjectBuffer());
  }

  /** Reads a file set from its first byte on; the stream is not closed. */
  public static OpenedObject<FileSetHeader> fileSet(
      String name, InputStream in, ContentCipher cipher) throws IOException {
    return open(name, in, FileSetHeader.class, cipher, new ObjectBuffer());
  }

  /** Reads no more than the header of a key index. */
  public static KeyIndexHead keyIndexHead(String name, InputStream in) throws IOException {
    Head<KeyIndexHeader> head = head(name, in, KeyIndexHeader.class);
    return new KeyIndexHead(head.header, head.bytes.length);
  }

  /** The header of a key index, and the offset in the object at which the filters begin. */
  public record KeyIndexHead(KeyIndexHeader header, int filtersOffset) {}

  static final class Head<H> {
    final byte[] bytes;
    final H header;

    Head(byte[] bytes, H header) {
      this.bytes = bytes;
      this.header = header;
    }
  }

  private static <H extends ObjectHeader> OpenedObject<H> open(
      String name, InputStream in, Class<H> type, ContentCipher cipher, ObjectBuffer buffer)
      throws IOException {
    Head<H> head = head(name, in, type);
    if (head.header.encryption().isPresent()) {
      return openEncrypted(name, head, in, cipher, buffer);
    }
    int framesOffset = head.bytes.length;
    long size = (long) framesOffset + head.header.content().bytes() + Sha256.LENGTH;
    if (size > SealedObject.MAX_BYTES) {
      throw CorruptionErrors.corrupt(
          name, SealedObject.PREFIX_LENGTH, "it says it has " + size + " bytes");
    }
    byte[] bytes = buffer.beginningWith(head.bytes, framesOffset, (int) size);
    fill(name, in, bytes, framesOffset, (int) size);
    if (in.read() >= 0) {
      throw CorruptionErrors.corrupt(name, size, "there are bytes after its end");
    }
    return new OpenedObject<>(name, head, bytes, (int) size, cipher).checked();
  }

  /** Reads to the end of the object, since the length of encrypted content is known only there. */
  private static <H extends ObjectHeader> OpenedObject<H> openEncrypted(
      String name, Head<H> head, InputStream in, ContentCipher cipher, ObjectBuffer buffer)
      throws IOException {
    byte[] bytes = head.bytes;
    int size = bytes.length;
    long content = Math.min(Math.max(head.header.content().bytes(), 0), SealedObject.MAX_BYTES);
    long room = size + content + ENCRYPTION_OVERHEAD;
    do {
      bytes = buffer.beginningWith(bytes, size, (int) Math.min(room, SealedObject.MAX_BYTES + 1L));
      size += in.readNBytes(bytes, size, bytes.length - size);
      room = 2L * size;
    } while (size == bytes.length && size <= SealedObject.MAX_BYTES);
    if (size > SealedObject.MAX_BYTES) {
      throw CorruptionErrors.corrupt(name, size, "it exceeds the maximum object size");
    }
    if (size - head.bytes.length < Sha256.LENGTH) {
      throw CorruptionErrors.truncated(name, size, "it ends here, before its hash");
    }
    return new OpenedObject<>(name, head, bytes, size, cipher).checked();
  }

  private OpenedObject<H> checked() {
    if (!hash.equals(Sha256.stored(bytes, hashOffset()))) {
      boolean hasFrames = header instanceof EntryHeader || header instanceof PartHeader;
      if (hasFrames && header.encryption().isEmpty()) {
        pointAtDamage();
      }
      throw CorruptionErrors.corrupt(name, hashOffset(), "its hash does not match its bytes");
    }
    return this;
  }

  private int hashOffset() {
    return size - Sha256.LENGTH;
  }

  /** Fails with the offset of the first damaged frame, if the damage is in one. */
  private void pointAtDamage() {
    try (FrameReader frames = frames()) {
      while (frames.next().isPresent()) {
        // only its checks matter
      }
    }
  }

  static <H extends ObjectHeader> Head<H> head(String name, InputStream in, Class<H> type)
      throws IOException {
    byte[] prefix = new byte[SealedObject.PREFIX_LENGTH];
    fill(name, in, prefix, 0, prefix.length);
    int headerLength = headerLength(name, prefix, in, type);
    int end = SealedObject.PREFIX_LENGTH + headerLength;
    byte[] bytes = Arrays.copyOf(prefix, end + SealedObject.CHECKSUM_LENGTH);
    fill(name, in, bytes, SealedObject.PREFIX_LENGTH, bytes.length);
    if (!hasHeaderChecksum(bytes, end)) {
      throw CorruptionErrors.corrupt(name, end, "the checksum of its header does not match");
    }
    H header = HeaderJson.read(type, name, bytes, SealedObject.PREFIX_LENGTH, end);
    return new Head<>(bytes, header);
  }

  private static boolean hasHeaderChecksum(byte[] head, int end) {
    CRC32C crc = new CRC32C();
    crc.update(head, 0, end);
    return ByteBuffer.wrap(head).getInt(end) == (int) crc.getValue();
  }

  /** Whether an unknown version is damage: the header's checksum is right for a known one. */
  private static boolean isVersionDamaged(byte[] prefix, InputStream rest) throws IOException {
    int length = ByteBuffer.wrap(prefix).getInt(LENGTH_OFFSET);
    if (length <= 0 || length > SealedObject.MAX_HEADER_BYTES) {
      return false;
    }
    int end = prefix.length + length;
    byte[] head = Arrays.copyOf(prefix, end + SealedObject.CHECKSUM_LENGTH);
    int unused = rest.readNBytes(head, prefix.length, head.length - prefix.length);
    for (int known = SealedObject.FIRST_VERSION; known <= SealedObject.NEWEST_VERSION; known++) {
      ByteBuffer.wrap(head).putInt(VERSION_OFFSET, known);
      if (hasHeaderChecksum(head, end)) {
        return true;
      }
    }
    return false;
  }

  private static int headerLength(String name, byte[] prefix, InputStream rest, Class<?> type)
      throws IOException {
    byte[] magic = magic(type).toByteArray();
    if (!Arrays.equals(prefix, 0, magic.length, magic, 0, magic.length)) {
      throw CorruptionErrors.corrupt(
          name, 0, "it does not begin like an object of this repository");
    }
    ByteBuffer numbers = ByteBuffer.wrap(prefix).position(magic.length);
    int version = numbers.getInt();
    if (version < SealedObject.FIRST_VERSION || version > SealedObject.NEWEST_VERSION) {
      if (isVersionDamaged(prefix, rest)) {
        throw CorruptionErrors.corrupt(name, VERSION_OFFSET, "its format version is damaged");
      }
      throw new UnsupportedFormatException(
          "object "
              + name
              + " has format version "
              + Integer.toUnsignedString(version)
              + "; this release supports versions up to "
              + SealedObject.NEWEST_VERSION,
          "use the release that wrote it, or a newer one");
    }
    int length = numbers.getInt();
    if (length <= 0 || length > SealedObject.MAX_HEADER_BYTES) {
      throw CorruptionErrors.corrupt(
          name,
          LENGTH_OFFSET,
          "it says its header has " + Integer.toUnsignedString(length) + " bytes");
    }
    return length;
  }

  private static ByteString magic(Class<?> type) {
    if (type == EntryHeader.class) {
      return SealedObject.ENTRY_MAGIC;
    }
    if (type == InspectionHeader.class) {
      return SealedObject.INSPECTION_MAGIC;
    }
    if (type == SortedIndexHeader.class) {
      return SealedObject.INDEX_MAGIC;
    }
    if (type == FileSetHeader.class) {
      return SealedObject.FILE_SET_MAGIC;
    }
    return type == PartHeader.class ? SealedObject.PART_MAGIC : SealedObject.KEYS_MAGIC;
  }

  private static void fill(String name, InputStream in, byte[] bytes, int from, int to)
      throws IOException {
    int missing = to - from;
    int count = in.readNBytes(bytes, from, missing);
    if (count < missing) {
      throw CorruptionErrors.truncated(
          name, (long) from + count, "it ends here; " + (missing - count) + " bytes are missing");
    }
  }

  public H header() {
    return header;
  }

  /** The complete object, as it is stored. */
  public ByteString stored() {
    return UnsafeByteOperations.unsafeWrap(bytes, 0, size);
  }

  public Sha256 hash() {
    return hash;
  }

  /** Size of the complete object. */
  public long sizeBytes() {
    return size;
  }

  /**
   * Proves that a holder of the keys wrote this header and content. Returns false if the object is
   * not encrypted, and fails if it does not decrypt.
   */
  public boolean authenticate() {
    if (header.encryption().isEmpty()) {
      return false;
    }
    byte[] unused = decrypted();
    return true;
  }

  /** Whether this encrypted part says that its entry is encrypted too. */
  public boolean belongsToEncryptedEntry() {
    return ByteBuffer.wrap(bytes).getInt(VERSION_OFFSET) >= SealedObject.ENCRYPTED_ENTRY_VERSION;
  }

  /** The items in its frames; the caller closes the reader. */
  public FrameReader frames() {
    return header.encryption().isPresent()
        ? framesIn(decrypted())
        : new FrameReader(name, bytes, framesOffset, hashOffset(), header.content());
  }

  /** The same, but decrypts into {@code plain}, which the reader uses until it is closed. */
  public FrameReader frames(ObjectBuffer plain) {
    return header.encryption().isPresent() && decrypted.isEmpty()
        ? framesIn(decryptInto(plain.withRoomFor(plainLength())))
        : frames();
  }

  private FrameReader framesIn(byte[] content) {
    return new FrameReader(name, content, 0, plainLength(), header.content());
  }

  /** Returns the decrypted content; throws a LodestoneException if the key is missing. */
  private byte[] decrypted() {
    if (decrypted.isEmpty()) {
      decrypted = Optional.of(decryptInto(new byte[plainLength()]));
    }
    return decrypted.get();
  }

  /** What the header says, but no more than the object has, since the header may be forged. */
  private int plainLength() {
    return (int) Math.max(0, Math.min(header.content().bytes(), hashOffset() - framesOffset));
  }

  private byte[] decryptInto(byte[] target) {
    ByteString all = stored();
    ByteString head = all.substring(0, framesOffset - SealedObject.CHECKSUM_LENGTH);
    ByteString sealed = all.substring(framesOffset, hashOffset());
    long length = cipher.openInto(target, name, header.encryption().orElseThrow(), sealed, head);
    if (length != header.content().bytes()) {
      throw CorruptionErrors.corrupt(
          name,
          framesOffset,
          "it decrypts to " + length + " bytes, its header says " + header.content());
    }
    return target;
  }

  /** The slice of a key index that covers a key. */
  public static KeyIndexSlice slice(OpenedObject<KeyIndexHeader> index, KeyHash key) {
    int slice = key.slice() * index.header.sliceBytes();
    return index.header.encryption().isPresent()
        ? new KeyIndexSlice(index.header, index.decrypted(), slice)
        : new KeyIndexSlice(index.header, index.bytes, index.framesOffset + slice);
  }

  /** The content of an object that has no frames, decrypted. */
  public static ByteString document(OpenedObject<?> record) {
    return record.header.encryption().isPresent()
        ? UnsafeByteOperations.unsafeWrap(record.decrypted())
        : record.stored().substring(record.framesOffset, record.hashOffset());
  }

  /** A failure that points into this object's header. */
  public LodestoneException badHeader(String what) {
    return CorruptionErrors.corrupt(name, SealedObject.PREFIX_LENGTH, what);
  }

  public String name() {
    return name;
  }
}
