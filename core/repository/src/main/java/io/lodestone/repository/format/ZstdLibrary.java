package io.lodestone.repository.format;

import com.github.luben.zstd.util.Native;
import com.github.luben.zstd.util.ZstdVersion;
import io.lodestone.revisions.files.UnpackedNativeLibrary;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * Loads the native library of zstd before its first use. By itself, zstd can load the library only
 * from the temporary directory, and hardened systems do not allow that. Thread-safe.
 */
public final class ZstdLibrary {
  private static final String FILE = "libzstd-jni-" + ZstdVersion.VERSION + ".so";

  private ZstdLibrary() {}

  /** Loads the library; fails with a hint if the system does not allow that. */
  public static synchronized void load() {
    if (Native.isLoaded()) {
      return;
    }
    try {
      Optional<UnpackedNativeLibrary> packed = find();
      if (packed.isPresent()) {
        packed.get().load(file -> System.load(file.toString()));
        Native.assumeLoaded();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("unpacking zstd's library", e);
    }
  }

  /** Finds the library for Linux; empty on other systems, where zstd finds its own. */
  static Optional<UnpackedNativeLibrary> find() throws IOException {
    return System.getProperty("os.name").equals("Linux")
        ? UnpackedNativeLibrary.find(
            Native.class, "linux/" + System.getProperty("os.arch") + "/" + FILE, FILE)
        : Optional.empty();
  }
}
