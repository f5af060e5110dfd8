package io.lodestone.restore.archive;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.ObjectAddress;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.revisions.files.InPlaceDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Lists the files and objects that an address names. */
final class SnapshotFinder {
  private SnapshotFinder() {}

  /**
   * Returns the file or object at {@code address}, or else all below it, in the order of their
   * names. Fails if there is none.
   *
   * @param unreadable receives each object whose name no store takes
   */
  static List<SnapshotLocation> below(
      String address,
      Optional<ObjectStoreCredentials> credentials,
      BiConsumer<String, LodestoneException> unreadable)
      throws IOException {
    if (ObjectStores.isRemote(address)) {
      return inBucket(address, credentials, unreadable);
    }
    SnapshotLocation location = SnapshotLocation.parse(address);
    if (!(location instanceof SnapshotLocation.LocalFile local)) {
      return List.of(location);
    }
    if (!Files.readAttributes(local.path(), BasicFileAttributes.class).isDirectory()) {
      return List.of(location);
    }
    List<SnapshotLocation> files = new ArrayList<>();
    collect(local.path(), files);
    return files;
  }

  /** Does not follow links to folders, which may form a loop. */
  private static void collect(Path folder, List<SnapshotLocation> files) throws IOException {
    try (Stream<Path> children = Files.list(folder)) {
      for (Path child : children.sorted().toList()) {
        if (Files.isRegularFile(child)) {
          files.add(new SnapshotLocation.LocalFile(child));
        } else if (Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)
            && !child.endsWith(InPlaceDirectory.LOST_AND_FOUND)) {
          collect(child, files);
        }
      }
    }
  }

  private static List<SnapshotLocation> inBucket(
      String address,
      Optional<ObjectStoreCredentials> credentials,
      BiConsumer<String, LodestoneException> unreadable)
      throws IOException {
    List<SnapshotLocation> objects = new ArrayList<>();
    try (ObjectStore store = ObjectStores.open(address, credentials)) {
      Iterator<StoredObject> listed = store.list("", "");
      if (!listed.hasNext() && ObjectAddress.find(address).isPresent()) {
        return List.of(SnapshotLocation.parse(address));
      }
      while (listed.hasNext()) {
        String name = listed.next().name();
        // Some tools create an empty object for each folder.
        if (!name.isEmpty() && !name.endsWith("/")) {
          try {
            objects.add(new SnapshotLocation.InBucket(new ObjectAddress(address, name)));
          } catch (LodestoneException e) {
            unreadable.accept(name, e);
          }
        }
      }
    }
    return objects;
  }
}
