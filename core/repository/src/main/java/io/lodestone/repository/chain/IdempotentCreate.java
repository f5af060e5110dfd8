package io.lodestone.repository.chain;

import com.google.protobuf.ByteString;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.UnreachableStoreException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates an object in an object store. If the answer to the first attempt is lost, it tries again,
 * and recognizes an object that the first attempt has created.
 */
public final class IdempotentCreate {
  private static final Logger LOG = LoggerFactory.getLogger(IdempotentCreate.class);

  private IdempotentCreate() {}

  /** One request whose outcome can be unknown. */
  @FunctionalInterface
  private interface Attempt {
    boolean run() throws IOException;
  }

  /**
   * Creates an object. True if it then has the content {@code bytes}, from this call or an earlier
   * attempt of ours; false if it has other content. If the outcome stays unknown after a second
   * attempt, throws that failure. The caller must then try again with the same bytes.
   */
  public static boolean create(ObjectStore store, String name, ByteString bytes)
      throws IOException {
    return twice(name, () -> store.create(name, bytes) || holds(store, name, bytes));
  }

  /**
   * Whether the store overwrites an object in spite of the condition, and so cannot fence writers.
   *
   * @param bytes the present content of the object {@code name}
   */
  public static boolean replaces(ObjectStore store, String name, ByteString bytes)
      throws IOException {
    return twice(name, () -> store.create(name, bytes));
  }

  /** Overwrites an object, and tries once more if the outcome is unknown. */
  public static void overwrite(ObjectStore store, String name, ByteString bytes)
      throws IOException {
    boolean unused =
        twice(
            name,
            () -> {
              store.overwrite(name, bytes);
              return true;
            });
  }

  private static boolean twice(String name, Attempt attempt) throws IOException {
    try {
      return attempt.run();
    } catch (UnreachableStoreException | IOException e) {
      // If this fails too, as in a read-only folder, the caller reports that.
      boolean result = attempt.run();
      LOG.atWarn()
          .addKeyValue("object", name)
          .setCause(e)
          .log("repeated a write whose outcome was unknown");
      return result;
    }
  }

  private static boolean holds(ObjectStore store, String name, ByteString bytes)
      throws IOException {
    try (InputStream stored = store.read(name, 0, bytes.size() + 1L);
        InputStream ours = bytes.newInput()) {
      byte[] left = new byte[1 << 16];
      byte[] right = new byte[1 << 16];
      while (true) {
        int count = stored.readNBytes(left, 0, left.length);
        int expected = ours.readNBytes(right, 0, right.length);
        if (!Arrays.equals(left, 0, count, right, 0, expected)) {
          return false;
        }
        if (count == 0) {
          return true;
        }
      }
    }
  }
}
