package io.lodestone.repository.objects;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import java.util.Iterator;

/**
 * Checks that a listing has the order that {@link ObjectStore#list} promises, and fails if not.
 * Some services, such as S3's directory buckets, list in no order. Backup agents would overlook
 * each other's objects there. SeaweedFS lists folder by folder, with {@code a/2} before {@code
 * a-b/1}. That is accepted, since it is the same order for the names in a repository. In a
 * versioned bucket, it also repeats the name to start after, which is dropped. Confined to one
 * thread.
 */
public final class OrderedListing implements Iterator<StoredObject> {
  private final PeekingIterator<StoredObject> listed;
  private final String location;
  private String last;
  private boolean begun;

  /**
   * @param startAfter all names are greater than this one
   */
  public OrderedListing(Iterator<StoredObject> listed, String location, String startAfter) {
    this.listed = Iterators.peekingIterator(listed);
    this.location = location;
    this.last = startAfter;
  }

  @Override
  public boolean hasNext() {
    skipRepeatedStart();
    return listed.hasNext();
  }

  @Override
  public StoredObject next() {
    skipRepeatedStart();
    StoredObject object = listed.next();
    boolean follows =
        object.name().compareTo(last) > 0
            || byFolders(object.name()).compareTo(byFolders(last)) > 0;
    if (!follows) {
      throw new RefusedStoreException(
          location
              + " lists "
              + object.name()
              + " after "
              + last
              + ": its listings are not ordered",
          "use another store or another kind of bucket: a repository depends on ordered"
              + " listings",
          null);
    }
    last = object.name();
    return object;
  }

  private void skipRepeatedStart() {
    if (!begun && listed.hasNext() && listed.peek().name().equals(last)) {
      listed.next();
    }
    begun = true;
  }

  /** A text that sorts as {@code name} does in a store that lists folder by folder. */
  private static String byFolders(String name) {
    return name.replace('/', '\0');
  }
}
