package io.lodestone.repository.format;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lodestone.repository.format.ContentCipher.Seekable;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * An object of which only some pieces of the content are read, so its hash cannot be checked. Each
 * piece of an encrypted object is authenticated together with the header. Those of a plain object
 * need checksums of their own. Thread-safe.
 *
 * @param <H> the type of the object's header
 */
@NullMarked
public final class RangedObject<H extends ObjectHeader> {
  /** A request costs about as much as reading this many bytes more. */
  private static final int REQUEST_BYTES = 32 << 10;

  private final String name;
  private final OpenedObject.Head<H> head;
  private final Source source;
  private final Optional<Seekable> cipher;
  private final Piece beginning;
  private volatile Piece last;

  /** Reads stored bytes, and returns fewer only at the end of the object. */
  public interface Source {
    ByteString read(Extent extent) throws IOException;
  }

  private record Piece(Extent extent, ByteString bytes) {}

  private RangedObject(
      String name,
      OpenedObject.Head<H> head,
      ByteString first,
      Source source,
      ContentCipher cipher) {
    this.name = name;
    this.head = head;
    this.source = source;
    this.cipher = head.header.encryption().flatMap(cipher::seekable);
    this.beginning = new Piece(new Extent(0, first.size()), first);
    this.last = beginning;
  }

  /**
   * Reads and keeps the first {@code firstBytes} of an object, which must hold its header. Returns
   * empty if the cipher cannot decrypt pieces of it, or has to refuse it for not being encrypted.
   */
  public static <H extends ObjectHeader> Optional<RangedObject<H>> open(
      String name, Class<H> type, int firstBytes, Source source, ContentCipher cipher)
      throws IOException {
    ByteString first = source.read(new Extent(0, firstBytes));
    OpenedObject.Head<H> head = OpenedObject.head(name, first.newInput(), type);
    boolean isPlain = head.header.encryption().isEmpty();
    return Optional.of(new RangedObject<>(name, head, first, source, cipher))
        .filter(object -> isPlain ? !cipher.requiresAuthentication() : object.cipher.isPresent());
  }

  public String name() {
    return name;
  }

  public H header() {
    return head.header;
  }

  /** About how many bytes a request costs, in addition to those that it is for. */
  public int overheadBytes() {
    return Math.max(REQUEST_BYTES, cipher.map(Seekable::segmentBytes).orElse(0));
  }

  /** Returns a piece of the content, decrypted. Costs at most one request. */
  public ByteString content(Extent extent) throws IOException {
    long length = header().content().bytes();
    if (extent.to() > length || length > SealedObject.MAX_BYTES / 2) {
      throw CorruptionErrors.corrupt(name, 0, "its " + length + " bytes do not fit " + extent);
    }
    if (cipher.isEmpty()) {
      return stored(extent);
    }
    ByteString associated =
        UnsafeByteOperations.unsafeWrap(
            head.bytes, 0, head.bytes.length - SealedObject.CHECKSUM_LENGTH);
    return cipher.get().open(name, this::stored, associated, (int) length, extent);
  }

  /** Fails unless these bytes of the content are one frame with the right checksum. */
  public void checkFrame(ByteString frame) {
    if (!FrameReader.isIntact(frame.toByteArray())) {
      throw CorruptionErrors.corrupt(name, 0, "a frame is damaged, or not where its index says");
    }
  }

  /** The items in one frame; the caller closes the reader. */
  public FrameReader frame(ByteString frame) {
    return new FrameReader(name, frame.toByteArray());
  }

  /** Returns stored bytes, counted from the beginning of the content. */
  private ByteString stored(Extent inContent) throws IOException {
    int offset = head.bytes.length;
    Extent extent = new Extent(offset + inContent.from(), offset + inContent.to());
    Piece piece = beginning.extent.contains(extent) ? beginning : last;
    if (!piece.extent.contains(extent)) {
      piece = new Piece(extent, source.read(extent));
      if (piece.bytes.size() < extent.length()) {
        throw CorruptionErrors.truncated(
            name, (long) extent.from() + piece.bytes.size(), "it ends here, within its content");
      }
      last = piece;
    }
    return piece.extent.slice(piece.bytes, extent);
  }
}
