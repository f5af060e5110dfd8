package io.lodestone.repository.notes;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.format.InspectionHeader;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the small JSON objects beside a backup log. No restore depends on them, so one
 * that is damaged counts as absent.
 */
public final class Notes {

  private static final Logger LOG = LoggerFactory.getLogger(Notes.class);
  private static final int MAX_BYTES = 64 << 10;

  /** A document of 1 MiB, with room for the envelope and for encryption. */
  private static final int MAX_SEALED_BYTES = (1 << 20) + (64 << 10);

  private Notes() {}

  public static <T> Optional<T> read(ObjectStore store, String name, Class<T> type)
      throws IOException {
    try (InputStream in = store.read(name, 0, MAX_BYTES)) {
      return Optional.of(HeaderJson.read(type, name, ByteString.readFrom(in)));
    } catch (MissingObjectException e) {
      return Optional.empty();
    } catch (CorruptDataException e) {
      LOG.atWarn()
          .addKeyValue("object", name)
          .log("ignoring a damaged object that no restore needs");
      return Optional.empty();
    }
  }

  public static void write(ObjectStore store, String name, Object note) throws IOException {
    store.overwrite(name, HeaderJson.write(note));
  }

  /** Reads a document that may be encrypted; empty if it is missing. Fails if it is damaged. */
  public static Optional<ByteString> readSealed(
      ObjectStore store, ContentCipher cipher, String name) throws IOException {
    try (InputStream in = store.read(name, 0, MAX_SEALED_BYTES)) {
      OpenedObject<InspectionHeader> record = OpenedObject.inspection(name, in, cipher);
      if (!name.equals(record.header().name())) {
        throw record.badHeader("it says it is " + record.header().name());
      }
      if (cipher.requiresAuthentication() && !record.authenticate()) {
        throw record.badHeader("it is not encrypted, so the keyset does not vouch for it");
      }
      return Optional.of(OpenedObject.document(record));
    } catch (MissingObjectException e) {
      return Optional.empty();
    }
  }

  /** Reads notes together, for a store that remembers them or their absence. */
  public static void prefetch(EntryLog log, List<String> names) throws IOException {
    List<Boolean> unused =
        ReadAhead.all(
            log,
            names,
            name -> {
              try {
                log.store().read(name, 0, MAX_BYTES).close();
                return true;
              } catch (MissingObjectException e) {
                return false;
              }
            });
  }
}
