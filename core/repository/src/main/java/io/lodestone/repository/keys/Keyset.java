package io.lodestone.repository.keys;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.KeyStatus;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.RegistryConfiguration;
import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.TinkJsonProtoKeysetFormat;
import com.google.crypto.tink.streamingaead.AesGcmHkdfStreamingKey;
import com.google.crypto.tink.streamingaead.AesGcmHkdfStreamingParameters;
import com.google.crypto.tink.streamingaead.StreamingAeadConfig;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.CorruptionErrors;
import io.lodestone.repository.format.Encryption;
import io.lodestone.repository.format.Extent;
import io.lodestone.repository.format.RangedObject;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.tls.ReloadedFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Encrypts and decrypts the contents of a repository with a keyset of Google Tink. The primary key
 * encrypts new contents. The other keys still decrypt what they once encrypted. A keyset that was
 * read from a file follows that file, so that a rotation needs no restart. A wrapped keyset is
 * unwrapped by its key service once, and again only if its file changes. Thread-safe.
 */
public final class Keyset implements ContentCipher {
  private static final String HINT =
      "provide an unmodified keyset: JSON in Tink's format, with streaming AEAD keys";

  /** A search decrypts whole segments, and every object costs two buffers of this size. */
  private static final int SEGMENT_BYTES = 32 << 10;

  private static final int KEY_BYTES = 32;

  private final Supplier<Keys> current;

  /**
   * The keys whose primary {@link #newest} has last named to this thread. The caller writes that id
   * into a header, so {@link #encrypt} must use them even if the file has changed in between.
   */
  @SuppressWarnings("ThreadLocalUsage") // each keyset has keys of its own
  private final ThreadLocal<Optional<Keys>> announced = ThreadLocal.withInitial(Optional::empty);

  /** One version of the keyset. */
  private record Keys(KeysetHandle handle, StreamingAead aead, Optional<String> wrappedBy) {
    static Keys of(KeysetHandle handle, Optional<String> wrappedBy)
        throws GeneralSecurityException {
      return new Keys(
          handle, handle.getPrimitive(RegistryConfiguration.get(), StreamingAead.class), wrappedBy);
    }

    long primaryId() {
      return Integer.toUnsignedLong(handle.getPrimary().getId());
    }

    List<Long> ids() {
      List<Long> ids = new ArrayList<>();
      for (int i = 0; i < handle.size(); i++) {
        if (handle.getAt(i).getStatus().equals(KeyStatus.ENABLED)) {
          ids.add(Integer.toUnsignedLong(handle.getAt(i).getId()));
        }
      }
      return ids;
    }
  }

  private Keyset(Supplier<Keys> current) {
    this.current = current;
  }

  private static Keyset fixed(Keys keys) {
    return new Keyset(() -> keys);
  }

  /** A keyset with one new key for AES-256-GCM with HKDF. */
  public static Keyset generate() {
    return build(KeysetHandle.newBuilder().addEntry(newKey().makePrimary()));
  }

  /** The same keys, and a new one that encrypts from now on. */
  public Keyset rotated() {
    return withWaitingKey().usingWaitingKey();
  }

  /** The same keys, and a new one that encrypts nothing yet, so that it can be saved first. */
  Keyset withWaitingKey() {
    return build(KeysetHandle.newBuilder(current.get().handle()).addEntry(newKey()));
  }

  /** The id of the last key, if that is not the one that encrypts. */
  Optional<Long> waitingKey() {
    Keys keys = current.get();
    KeysetHandle.Entry last = keys.handle().getAt(keys.handle().size() - 1);
    return last.isPrimary() || !last.getStatus().equals(KeyStatus.ENABLED)
        ? Optional.empty()
        : Optional.of(Integer.toUnsignedLong(last.getId()));
  }

  /** The same keys, of which the last encrypts from now on. */
  Keyset usingWaitingKey() {
    KeysetHandle.Builder keys = KeysetHandle.newBuilder(current.get().handle());
    keys.getAt(keys.size() - 1).makePrimary();
    return build(keys);
  }

  private static KeysetHandle.Builder.Entry newKey() {
    try {
      return KeysetHandle.generateEntryFromParameters(
              AesGcmHkdfStreamingParameters.builder()
                  .setKeySizeBytes(KEY_BYTES)
                  .setDerivedAesGcmKeySizeBytes(KEY_BYTES)
                  .setHkdfHashType(AesGcmHkdfStreamingParameters.HashType.SHA256)
                  .setCiphertextSegmentSizeBytes(SEGMENT_BYTES)
                  .build())
          .withRandomId();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Tink refuses the parameters of a new key", e);
    }
  }

  private static Keyset build(KeysetHandle.Builder keys) {
    try {
      StreamingAeadConfig.register();
      return fixed(Keys.of(keys.build(), Optional.empty()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java platform cannot make an AES key", e);
    }
  }

  /**
   * Reads a keyset in Tink's JSON, or a wrapped one.
   *
   * @param origin where it came from, for messages
   */
  public static Keyset parse(String json, String origin) {
    return parse(json, origin, System::getenv);
  }

  static Keyset parse(String json, String origin, UnaryOperator<String> environment) {
    return fixed(parseKeys(json, origin, environment));
  }

  /**
   * Reads the keyset in {@code file}, and reads it again whenever the file has changed. New content
   * is ignored, with a warning, if it lacks the key that encrypts now. That is another keyset, and
   * a backup that used both could be restored with neither.
   *
   * @param json reads the file
   */
  static Keyset following(
      Path file, Supplier<String> json, String origin, UnaryOperator<String> environment) {
    BackgroundUnwrapping<Keys> unwrapping =
        new BackgroundUnwrapping<>(text -> parseKeys(text, origin, environment));
    AtomicReference<Optional<Keys>> accepted = new AtomicReference<>(Optional.empty());
    Supplier<Keys> reader =
        () -> {
          String text = json.get();
          Keys next =
              accepted.get().isPresent() && WrappedKeyset.isWrapped(text)
                  ? unwrapping.keysOf(text)
                  : parseKeys(text, origin, environment);
          accepted.get().ifPresent(before -> requireSuccessor(before, next, origin));
          accepted.set(Optional.of(next));
          return next;
        };
    return new Keyset(new ReloadedFiles<>(List.of(file), reader)::lastUsable);
  }

  private static void requireSuccessor(Keys before, Keys next, String origin) {
    if (!next.ids().contains(before.primaryId())) {
      throw new LodestoneException(
              origin + " no longer has key " + before.primaryId() + ", which encrypts the backup",
              "put the old keyset back, and add a key to it")
          .remediedBy(RepositoryRemedy.ROTATE_KEYSET);
    }
  }

  private static Keys parseKeys(String json, String origin, UnaryOperator<String> environment) {
    requireJson(json, origin);
    try {
      StreamingAeadConfig.register();
      return WrappedKeyset.isWrapped(json)
          ? Keys.of(
              WrappedKeyset.unwrap(json, origin, environment),
              Optional.of(WrappedKeyset.address(json)))
          : Keys.of(
              TinkJsonProtoKeysetFormat.parseKeyset(json, InsecureSecretKeyAccess.get()),
              Optional.empty());
    } catch (LodestoneException e) {
      throw e;
    } catch (GeneralSecurityException | JsonProcessingException | RuntimeException e) {
      // Tink does not catch the exceptions of its JSON parser.
      throw new LodestoneException(origin + " does not contain an encryption keyset", HINT, e)
          .remediedBy(RepositoryRemedy.MAKE_KEYSET);
    }
  }

  /**
   * Fails if {@code json} is not JSON. The message names only the position of the mistake, since
   * the content is secret.
   */
  private static void requireJson(String json, String origin) {
    if (json.isBlank()) {
      throw new LodestoneException(origin + " is empty, so it is not a keyset", HINT)
          .remediedBy(RepositoryRemedy.MAKE_KEYSET);
    }
    // A mapper would take longer to start than the rest of reading a keyset.
    try (JsonParser parser = new JsonFactory().createParser(json)) {
      parser.nextToken();
      parser.skipChildren();
      if (parser.nextToken() != null) {
        throw new JsonParseException(parser, "text follows the document");
      }
    } catch (JsonProcessingException e) {
      throw new LodestoneException(
              origin + " is not JSON (line " + e.getLocation().getLineNr() + ")", HINT)
          .remediedBy(RepositoryRemedy.MAKE_KEYSET);
    } catch (IOException e) {
      throw new IllegalStateException("cannot read a text in memory", e);
    }
  }

  /** The keyset in Tink's JSON, with unencrypted keys: keep it secret. */
  public String toJson() {
    try {
      return TinkJsonProtoKeysetFormat.serializeKeyset(
          current.get().handle(), InsecureSecretKeyAccess.get());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a keyset that was read cannot be written", e);
    }
  }

  /**
   * The keyset as a key service has encrypted it, with that key's address. It was unwrapped again
   * and compared when this returns, so these credentials can also read it.
   *
   * @param address {@code aws-kms://ARN} or {@code hcvault://HOST:PORT/MOUNT/keys/NAME}
   * @param environment gives a variable's value, null if it is not set
   */
  public String toWrappedJson(String address, UnaryOperator<String> environment) {
    KeysetHandle keys = current.get().handle();
    String json = WrappedKeyset.wrap(keys, address, environment);
    if (!parseKeys(json, "the new keyset", environment).handle().equalsKeyset(keys)) {
      throw new IllegalStateException("a wrapped keyset was unwrapped to other keys");
    }
    return json;
  }

  /** The address of the key that this keyset was wrapped by when it was read; empty if by none. */
  public Optional<String> wrappedBy() {
    return current.get().wrappedBy();
  }

  /** The ids of all keys that can decrypt, in the order of the keyset. */
  public List<Long> keyIds() {
    return current.get().ids();
  }

  @Override
  public boolean requiresAuthentication() {
    return true;
  }

  @Override
  public Optional<Encryption> newest() {
    Keys keys = current.get();
    announced.set(Optional.of(keys));
    return Optional.of(new Encryption(keys.primaryId()));
  }

  @Override
  public ByteString encrypt(ByteString content, ByteString head) {
    StreamingAead aead = announced.get().orElseGet(current).aead();
    announced.remove();
    Ciphertext sealed = new Ciphertext(content.size());
    try (OutputStream out = aead.newEncryptingStream(sealed, head.toByteArray())) {
      content.newInput().transferTo(out); // writeTo would first copy each piece of the content
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("cannot encrypt in memory", e);
    }
    return sealed.bytes();
  }

  /** Collects encrypted content, and hands it over without a copy. */
  private static final class Ciphertext extends ByteArrayOutputStream {
    /** Room for Tink's header and a tag, besides a thousandth for the other tags. */
    private static final int OVERHEAD_BYTES = 4096;

    Ciphertext(int plainBytes) {
      super(plainBytes + plainBytes / 1000 + OVERHEAD_BYTES);
    }

    ByteString bytes() {
      return UnsafeByteOperations.unsafeWrap(buf, 0, count);
    }
  }

  @Override
  public byte[] open(String object, Encryption encryption, ByteString sealed, ByteString head) {
    try (InputStream plain = decrypting(object, encryption, sealed, head)) {
      return plain.readAllBytes();
    } catch (GeneralSecurityException | IOException e) {
      throw undecryptable(object, encryption, head, e);
    }
  }

  @Override
  public long openInto(
      byte[] target, String object, Encryption encryption, ByteString sealed, ByteString head) {
    try (InputStream plain = decrypting(object, encryption, sealed, head)) {
      // Reading to the end also proves that the content was not cut off.
      return plain.readNBytes(target, 0, target.length) + (long) plain.readAllBytes().length;
    } catch (GeneralSecurityException | IOException e) {
      throw undecryptable(object, encryption, head, e);
    }
  }

  @Override
  public Optional<Seekable> seekable(Encryption encryption) {
    KeysetHandle keys = current.get().handle();
    for (int i = 0; i < keys.size(); i++) {
      KeysetHandle.Entry entry = keys.getAt(i);
      if (Integer.toUnsignedLong(entry.getId()) == encryption.keyId()
          && entry.getStatus().equals(KeyStatus.ENABLED)
          && entry.getKey() instanceof AesGcmHkdfStreamingKey key) {
        return Optional.of(new SeekableKey(key, encryption));
      }
    }
    return Optional.empty();
  }

  private record SeekableKey(AesGcmHkdfStreamingKey key, Encryption encryption)
      implements Seekable {
    @Override
    public int segmentBytes() {
      return key.getParameters().getCiphertextSegmentSizeBytes();
    }

    @Override
    public ByteString open(
        String object, RangedObject.Source sealed, ByteString head, int plainBytes, Extent piece)
        throws IOException {
      SegmentedCiphertext fetched = new SegmentedCiphertext(key, sealed, plainBytes, piece);
      try (fetched) {
        return fetched.decrypt(head);
      } catch (GeneralSecurityException | IOException e) {
        throw undecryptable(object, encryption, head, e);
      }
    }
  }

  private InputStream decrypting(
      String object, Encryption encryption, ByteString sealed, ByteString head)
      throws GeneralSecurityException, IOException {
    Keys keys = current.get();
    if (!keys.ids().contains(encryption.keyId())) {
      throw new LodestoneException(
          "object "
              + object
              + " is encrypted with key "
              + encryption.keyId()
              + ", but the keyset has "
              + keys.ids(),
          "provide the keyset that has this key: a key must stay in the keyset as long as"
              + " data is encrypted with it");
    }
    return keys.aead().newDecryptingStream(sealed.newInput(), head.toByteArray());
  }

  private static LodestoneException undecryptable(
      String object, Encryption encryption, ByteString head, Exception e) {
    return CorruptionErrors.corrupt(
        object,
        head.size(),
        "it cannot be decrypted: it was modified, or key "
            + encryption.keyId()
            + " in the keyset is a different key with the same ID",
        e);
  }
}
