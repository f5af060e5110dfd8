package io.lodestone.revisions.files;

import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLConnection;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.jar.JarEntry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Unpacks a native library from a jar and loads it. Such libraries are usually unpacked at each
 * start into the temporary directory, and deleted when the process ends. A process that is killed
 * then leaves its copy. This class deletes the copy as soon as the library is loaded. If {@link
 * #KEEP} names a directory, the copy is kept there for later starts instead. Immutable.
 *
 * @param file file name that the library must have when it is loaded
 */
public record UnpackedNativeLibrary(URL resource, long sizeBytes, long crc, String file) {
  /**
   * System property that names a directory for the unpacked libraries. Without it, they are not
   * kept.
   */
  public static final String KEEP = "lodestone.native";

  private static final Logger LOG = LoggerFactory.getLogger(UnpackedNativeLibrary.class);

  /**
   * Finds a library. Empty if {@code resource} does not exist or is not in a jar.
   *
   * @param owner a class of the same class path
   */
  public static Optional<UnpackedNativeLibrary> find(Class<?> owner, String resource, String file)
      throws IOException {
    URL url = owner.getClassLoader().getResource(resource);
    URLConnection connection = url == null ? null : url.openConnection();
    if (!(connection instanceof JarURLConnection jar)) {
      return Optional.empty();
    }
    JarEntry entry = jar.getJarEntry();
    return Optional.of(new UnpackedNativeLibrary(url, entry.getSize(), entry.getCrc(), file));
  }

  /**
   * Makes {@code loader} load the library from its path. Fails with a hint if the system does not
   * accept the library.
   */
  public void load(Consumer<Path> loader) throws IOException {
    load(Optional.ofNullable(System.getProperty(KEEP)).map(Path::of), loader);
  }

  void load(Optional<Path> keep, Consumer<Path> loader) throws IOException {
    Optional<Path> kept = keep.flatMap(this::kept);
    if (kept.isPresent()) {
      loadFrom(kept.get(), loader);
      return;
    }
    Path passing = Files.createTempDirectory("lodestone-native");
    Path unpacked = passing.resolve(file);
    try {
      unpack(unpacked);
      loadFrom(unpacked, loader);
    } finally {
      discard(unpacked);
      discard(passing);
    }
  }

  private static void loadFrom(Path unpacked, Consumer<Path> loader) {
    try {
      loader.accept(unpacked);
    } catch (UnsatisfiedLinkError e) {
      throw new LodestoneException(
          "cannot load a native library: " + e.getMessage(),
          "if the directory is mounted noexec, choose another with -Djava.io.tmpdir=DIR,"
              + " for example in LODESTONE_JAVA_OPTS",
          e);
    }
  }

  /** Deletes a file now or, if the system does not delete files in use, when the process ends. */
  private static void discard(Path path) {
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      LOG.atDebug().setCause(e).addArgument(path).log("{} is deleted at the end");
      path.toFile().deleteOnExit();
    }
  }

  /**
   * The library's file below {@code directory}, unpacked now or by an earlier process; empty if it
   * cannot be written.
   */
  Optional<Path> kept(Path directory) {
    Path own = directory.resolve(String.format(Locale.ROOT, "%08x", crc));
    Path unpacked = own.resolve(file);
    try {
      if (!Files.exists(unpacked) || Files.size(unpacked) != sizeBytes) {
        if (Files.notExists(directory)) {
          Files.createDirectories(directory);
          letOthersRead(directory, "rwxr-xr-x");
        }
        Files.createDirectories(own);
        letOthersRead(own, "rwxr-xr-x");
        // This is not created as a temporary file, because no other user could read that.
        Path partial = own.resolve(file + "." + ProcessHandle.current().pid());
        try {
          unpack(partial);
          letOthersRead(partial, "rw-r--r--");
          Files.move(partial, unpacked, StandardCopyOption.ATOMIC_MOVE);
        } finally {
          Files.deleteIfExists(partial);
        }
      }
      return Files.isReadable(unpacked) ? Optional.of(unpacked) : Optional.empty();
    } catch (IOException e) {
      LOG.atDebug().setCause(e).addArgument(own).log("nothing is kept in {}");
      return Optional.empty();
    }
  }

  /**
   * Sets {@code permissions}, whatever the umask. The next user who runs the program needs the
   * file, too.
   */
  private static void letOthersRead(Path path, String permissions) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
    if (view != null) {
      view.setPermissions(PosixFilePermissions.fromString(permissions));
    }
  }

  /** Unpacks the library to {@code target} and syncs it to disk. */
  private void unpack(Path target) throws IOException {
    try (InputStream in = resource.openStream();
        FileChannel out =
            FileChannel.open(target, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      in.transferTo(Channels.newOutputStream(out));
      out.force(true);
    }
  }
}
