package io.lodestone.repository.format;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Encrypts and decrypts with {@code keys}, but lets readers accept what those do not vouch for. */
@NullMarked
record LenientCipher(ContentCipher keys) implements ContentCipher {
  @Override
  public boolean requiresAuthentication() {
    return false;
  }

  @Override
  public Optional<Encryption> newest() {
    return keys.newest();
  }

  @Override
  public ByteString encrypt(ByteString content, ByteString head) {
    return keys.encrypt(content, head);
  }

  @Override
  public byte[] open(String object, Encryption encryption, ByteString sealed, ByteString head) {
    return keys.open(object, encryption, sealed, head);
  }

  @Override
  public long openInto(
      byte[] target, String object, Encryption encryption, ByteString sealed, ByteString head) {
    return keys.openInto(target, object, encryption, sealed, head);
  }

  @Override
  public Optional<Seekable> seekable(Encryption encryption) {
    return keys.seekable(encryption);
  }
}
