package io.lodestone.repository.objects;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * What lies directly in a folder of a store. Immutable.
 *
 * @param folders whole names, each with its final slash. A folder may have no object: some servers
 *     also list those that are empty, or hold only delete markers
 */
@NullMarked
public record FolderListing(List<StoredObject> objects, List<String> folders) {
  public FolderListing {
    objects = List.copyOf(objects);
    folders = List.copyOf(folders);
  }

  /**
   * Sorts a server's answer into objects and folders. A deeper name stands for its folder, so a
   * server that ignores the delimiter gives the same result.
   */
  public static FolderListing of(String folder, List<StoredObject> listed) {
    List<StoredObject> objects = new ArrayList<>();
    Set<String> folders = new TreeSet<>();
    for (StoredObject object : listed) {
      if (object.name().length() > folder.length()) {
        subfolder(folder, object).ifPresentOrElse(folders::add, () -> objects.add(object));
      }
    }
    return new FolderListing(objects, List.copyOf(folders));
  }

  /** Lists without a delimiter, by starting again after each subfolder. */
  static FolderListing bySkipping(ObjectStore store, String folder) throws IOException {
    List<StoredObject> found = new ArrayList<>();
    Iterator<StoredObject> listed = store.list(folder, "");
    while (listed.hasNext()) {
      StoredObject object = listed.next();
      found.add(object);
      Optional<String> after =
          subfolder(folder, object)
              .map(name -> name + "~")
              .filter(end -> end.compareTo(object.name()) > 0);
      if (after.isPresent()) {
        listed = store.list(folder, after.get());
      }
    }
    return of(folder, found);
  }

  private static Optional<String> subfolder(String folder, StoredObject object) {
    int slash = object.name().indexOf('/', folder.length());
    return slash < 0 ? Optional.empty() : Optional.of(object.name().substring(0, slash + 1));
  }
}
