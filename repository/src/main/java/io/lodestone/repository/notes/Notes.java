package io.lodestone.repository.notes;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the small JSON objects beside a backup log. No restore depends on them, so one
 * that is damaged counts as absent.
 */
public final class Notes {

  private static final Logger LOG = LoggerFactory.getLogger(Notes.class);
  private static final int MAX_BYTES = 64 << 10;

  /** Writes a note. */
  public interface Write {
    void run() throws IOException;
  }

  private Notes() {}

  static <T> Optional<T> read(ObjectStore store, String name, Class<T> type) throws IOException {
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

  static void write(ObjectStore store, String name, Object note) throws IOException {
    store.overwrite(name, HeaderJson.write(note));
  }

  /** Writes a note for a reader, who may have no permission to write. A failure is a warning. */
  public static void tryWrite(String what, Consumer<String> warnings, Write write) {
    try {
      write.run();
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      warnings.accept("cannot record " + what + " in the repository: " + e.getMessage());
    }
  }
}
