package io.lodestone.repository.format;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.remedy.RepositoryRemedy;
import java.io.IOException;
import java.util.Optional;

/**
 * Encrypts and decrypts the contents of objects. The head of an object (magic, version, length and
 * header) is authenticated together with its content. So the content cannot be moved to another
 * object. Thread-safe.
 */
public interface ContentCipher {

  /** Encrypts nothing, and can read nothing that is encrypted. */
  ContentCipher NONE =
      new ContentCipher() {
        @Override
        public Optional<Encryption> newest() {
          return Optional.empty();
        }

        @Override
        public ByteString encrypt(ByteString content, ByteString head) {
          return content;
        }

        @Override
        public byte[] open(
            String object, Encryption encryption, ByteString sealed, ByteString head) {
          throw new LodestoneException(
                  "object " + object + " is encrypted with key " + encryption.keyId(),
                  "provide the keyset that has this key")
              .remediedBy(RepositoryRemedy.NAME_KEYSET);
        }
      };

  /** How new objects are encrypted, as recorded in their headers; empty if they are not. */
  Optional<Encryption> newest();

  /**
   * Whether readers refuse what these keys do not vouch for. Nothing in a repository affects this.
   */
  default boolean requiresAuthentication() {
    return newest().isPresent();
  }

  /**
   * The same keys, with which readers also accept contents that anyone could have written. A writer
   * continues such a log, and so vouches for it from then on.
   */
  default ContentCipher allowingUnauthenticated() {
    return requiresAuthentication() ? new LenientCipher(this) : this;
  }

  /** Encrypts with the newest key. */
  ByteString encrypt(ByteString content, ByteString head);

  /**
   * Decrypts. Throws a LodestoneException with a hint if the key is missing, and a
   * CorruptDataException if content or header were changed.
   */
  byte[] open(String object, Encryption encryption, ByteString sealed, ByteString head);

  /**
   * Decrypts into {@code target}, as far as the content fits, and returns its whole length. Fails
   * as {@link #open} does.
   */
  default long openInto(
      byte[] target, String object, Encryption encryption, ByteString sealed, ByteString head) {
    byte[] content = open(object, encryption, sealed, head);
    System.arraycopy(content, 0, target, 0, Math.min(content.length, target.length));
    return content.length;
  }

  /** Returns empty if the contents of that key can only be decrypted whole, or not at all. */
  default Optional<Seekable> seekable(Encryption encryption) {
    return Optional.empty();
  }

  /** Decrypts pieces of the contents of one key. Thread-safe. */
  interface Seekable {
    /** The unit in which it reads, in bytes. */
    int segmentBytes();

    /**
     * Decrypts a piece of a content of {@code plainBytes}. Throws a CorruptDataException if the
     * piece or the header was changed.
     *
     * @param sealed reads the encrypted content
     */
    ByteString open(
        String object, RangedObject.Source sealed, ByteString head, int plainBytes, Extent piece)
        throws IOException;
  }
}
