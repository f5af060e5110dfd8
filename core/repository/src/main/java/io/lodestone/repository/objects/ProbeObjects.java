package io.lodestone.repository.objects;

import com.google.common.collect.Iterators;
import com.google.common.io.ByteStreams;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The small objects of one {@link BucketCheck}, in a folder of their own, and what reading them
 * must return. Immutable.
 */
@NullMarked
public final class ProbeObjects {
  public static final ByteString CONTENT = ByteString.copyFromUtf8("0123456789");

  private static final Logger LOG = LoggerFactory.getLogger(ProbeObjects.class);
  private static final int LARGE_MIB = 9;
  private static final long NEXT_SECOND_MILLIS = 1_100;

  private final String folder = "probes/" + UUID.randomUUID() + "/";
  private final String listedFolder = folder + "list/";
  private final List<String> listed = Stream.of("1", "2", "3/1").map(listedFolder::concat).toList();

  public String folder() {
    return folder;
  }

  /** More objects than a page of the check's listings has. */
  public List<String> listed() {
    return listed;
  }

  public String first() {
    return listed.get(0);
  }

  String conditional() {
    return folder + "conditional";
  }

  String empty() {
    return folder + "empty";
  }

  public List<String> all() {
    return Stream.concat(listed.stream(), Stream.of(conditional(), empty())).toList();
  }

  public void requireRanges(ObjectStore store) throws IOException {
    require(
        read(store, first(), 2, 3).equals(CONTENT.substring(2, 5))
            && read(store, first(), 8, 100).equals(CONTENT.substring(8)),
        "a ranged read returned the wrong bytes");
    require(
        store.size(first()).equals(OptionalLong.of(CONTENT.size())),
        "an object has the wrong size");
  }

  public void requireListings(ObjectStore store) throws IOException {
    List<StoredObject> expected =
        listed.stream().map(name -> new StoredObject(name, CONTENT.size())).toList();
    require(
        Iterators.elementsEqual(store.list(listedFolder, ""), expected.iterator()),
        "a listing of several pages differs from what was written");
    require(
        Iterators.elementsEqual(store.list(listedFolder, first()), expected.listIterator(1)),
        "a listing did not start after the requested name");
    FolderListing level = store.listFolder(listedFolder);
    require(
        level.objects().equals(expected.subList(0, 2))
            && level.folders().equals(List.of(listedFolder + "3/")),
        "the listing of a folder differs from what was written");
  }

  /**
   * Uploads as much as a large part of a backup has, since a proxy may limit the size of requests.
   * A {@link BucketCheck} leaves this out, because agents repeat that every day.
   */
  public void requireLargeUpload(ObjectStore store) throws IOException {
    ByteString mebibyte = ByteString.copyFrom(new byte[1 << 20]);
    String name = folder + "large";
    store.overwrite(name, ByteString.copyFrom(Collections.nCopies(LARGE_MIB, mebibyte)));
    try {
      store.delete(name);
    } catch (RefusedStoreException e) {
      LOG.atDebug().setCause(e).log("a probe stays; the bucket check reports refused deletions");
    }
  }

  static ByteString read(ObjectStore store, String name, long offset, long length)
      throws IOException {
    try (InputStream in = store.read(name, offset, length)) {
      return ByteString.readFrom(ByteStreams.limit(in, length + 1));
    }
  }

  public static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new LodestoneException(
          otherwise, "bypass any cache in front of the server, upgrade it, or use another store");
    }
  }

  /** Waits until the server's clock surely shows a later second. */
  public static void awaitNextSecond() throws InterruptedIOException {
    try {
      Thread.sleep(NEXT_SECOND_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while checking the bucket");
    }
  }
}
