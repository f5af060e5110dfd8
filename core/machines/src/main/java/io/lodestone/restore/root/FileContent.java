package io.lodestone.restore.root;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Optional;

/**
 * Reads files that root may later write back to the same path. Through another user's link, it
 * reads only what that user could read. Confined to one thread.
 */
public final class FileContent implements AutoCloseable {
  private final Place place;
  private final int modeMask;

  private FileContent(Place place, int modeMask) {
    this.place = place;
    this.modeMask = modeMask;
  }

  /** Opens a file or folder. Throws a {@link ForeignLinkException} if it must not be read. */
  public static FileContent open(Path path) throws IOException {
    try {
      return new FileContent(Place.of(path), 07777);
    } catch (ForeignLinkException link) {
      Path real = path.toRealPath();
      for (Path folder = real.getParent(); folder != null; folder = folder.getParent()) {
        try (Place above = Place.of(folder)) {
          requireAllowed(above, 0001, link);
        }
      }
      Place place = Place.of(real);
      try {
        requireAllowed(place, 0004, link);
        return new FileContent(place, 0777);
      } catch (IOException | RuntimeException e) {
        place.close();
        throw e;
      }
    }
  }

  private static void requireAllowed(Place place, int bitForOthers, ForeignLinkException link)
      throws IOException {
    Entry entry = place.entry();
    if (entry.uid() != link.owner() && (entry.mode() & bitForOthers) == 0) {
      throw link;
    }
  }

  /** Returns the target if the path is a link that root may follow, and so may create again. */
  public static Optional<Path> linkTarget(Path path) throws IOException {
    if (!Files.isSymbolicLink(path)) {
      return Optional.empty();
    }
    if (!Entry.needsCare(path)) {
      return Optional.of(Files.readSymbolicLink(path));
    }
    try (Place folder = Place.above(path)) {
      Path held = folder.path().resolve(path.getFileName());
      Entry link = Entry.at(held);
      return link.belongsToRoot()
          ? Optional.of(folder.isShared() ? link.readLinkAt(held) : Files.readSymbolicLink(held))
          : Optional.empty();
    } catch (ForeignLinkException e) {
      return Optional.empty(); // Another user has chosen the folder, and so the link.
    }
  }

  public PosixFileAttributes attributes() throws IOException {
    return Files.readAttributes(place.path(), PosixFileAttributes.class);
  }

  /** Returns its permissions, as for {@code chmod}. */
  public int mode() throws IOException {
    return (int) Files.getAttribute(place.path(), "unix:mode") & modeMask;
  }

  /** Returns the first bytes of a file, or all if it has no more. */
  public byte[] read(int maxBytes) throws IOException {
    return place.apply(
        file -> {
          try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(maxBytes);
          }
        });
  }

  @Override
  public void close() throws IOException {
    place.close();
  }
}
