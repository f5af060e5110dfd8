package io.lodestone.repository.keys;

import com.google.crypto.tink.streamingaead.AesGcmHkdfStreamingKey;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lodestone.repository.format.Extent;
import io.lodestone.repository.format.RangedObject.Source;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;
import java.security.GeneralSecurityException;
import org.jspecify.annotations.NullMarked;

/**
 * The segments of a ciphertext of Tink's AES-GCM-HKDF that hold one piece of the plaintext. It
 * fetches them in one request, and gives them to Tink as a channel. Tink authenticates each segment
 * with its position. Confined to one thread.
 */
@NullMarked
final class SegmentedCiphertext implements SeekableByteChannel {
  private static final int TAG_BYTES = 16;

  /** The header has its length, a salt as long as the derived key, and a nonce prefix. */
  private static final int HEADER_BYTES_WITHOUT_SALT = 1 + 7;

  private final AesGcmHkdfStreamingKey key;
  private final Extent wanted;
  private final int size;
  private final ByteString header;
  private final Extent fetched;
  private final ByteString segments;
  private int position;

  /**
   * @param plainBytes the length of the whole plaintext
   */
  SegmentedCiphertext(AesGcmHkdfStreamingKey key, Source sealed, int plainBytes, Extent wanted)
      throws IOException {
    int headerBytes =
        HEADER_BYTES_WITHOUT_SALT + key.getParameters().getDerivedAesGcmKeySizeBytes();
    int segment = key.getParameters().getCiphertextSegmentSizeBytes();
    int payload = segment - TAG_BYTES;
    int first = (headerBytes + wanted.from()) / payload;
    int last = (headerBytes + Math.max(wanted.from(), wanted.to() - 1)) / payload;
    this.key = key;
    this.wanted = wanted;
    this.size =
        headerBytes + plainBytes + TAG_BYTES * ((headerBytes + plainBytes - 1) / payload + 1);
    this.header = sealed.read(new Extent(0, headerBytes));
    this.fetched = new Extent(first * segment, (int) Math.min(size, (last + 1L) * segment));
    this.segments = sealed.read(fetched);
  }

  /** Returns the piece of the plaintext. Fails if it is not authentic; makes no request. */
  ByteString decrypt(ByteString associated) throws GeneralSecurityException, IOException {
    ByteBuffer plain = ByteBuffer.allocate(wanted.length());
    try (SeekableByteChannel channel =
        AesGcmHkdfStreaming.create(key)
            .newSeekableDecryptingChannel(this, associated.toByteArray())) {
      channel.position(wanted.from());
      while (plain.hasRemaining()) {
        if (channel.read(plain) <= 0) {
          throw new EOFException("the plaintext ends before " + wanted.to());
        }
      }
    }
    return UnsafeByteOperations.unsafeWrap(plain.array());
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    boolean inHeader = position < header.size();
    ByteString bytes = inHeader ? header : segments;
    int from = inHeader ? position : position - fetched.from();
    if (from < 0 || from >= bytes.size()) {
      throw new EOFException("byte " + position + " of the ciphertext was not fetched");
    }
    int count = Math.min(target.remaining(), bytes.size() - from);
    bytes.substring(from, from + count).copyTo(target);
    position += count;
    return count;
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public SeekableByteChannel position(long next) {
    position = Math.toIntExact(next);
    return this;
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public int write(ByteBuffer source) {
    throw new NonWritableChannelException();
  }

  @Override
  public SeekableByteChannel truncate(long length) {
    throw new NonWritableChannelException();
  }

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public void close() {
    // It holds only memory.
  }
}
