package io.lodestone.repository.objects;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Stores objects by name, in one flat space. An object is always written as a whole, and never
 * changed in part. Names consist of letters, digits, {@code . _ - : +} and the separator {@code /},
 * and are ordered as bytes. No name may be a directory of another one ({@code a} and {@code a/b}).
 * Thread-safe.
 *
 * <p>Failures: a {@link MissingObjectException} if no object has the name; an {@link
 * UnreachableStoreException} or {@link IOException} if the outcome is unknown and the call may be
 * repeated; any other {@link io.lodestone.api.LodestoneException} if a person has to act (no such
 * bucket, credentials refused).
 */
public interface ObjectStore extends AutoCloseable {

  /** The address of the store, as a URI without credentials. */
  String location();

  /**
   * Creates the object if none of that name exists. When this returns true, the object is
   * completely durable, and of any number of concurrent callers exactly one gets true. After a lost
   * response, an internal retry may return false although this call has created the object: compare
   * its bytes.
   */
  boolean create(String name, ByteString bytes) throws IOException;

  /** Creates or replaces the object, atomically and durably; the last write wins. */
  void overwrite(String name, ByteString bytes) throws IOException;

  /**
   * The bytes {@code [offset, offset + length)}, or fewer if the object ends before; the caller
   * closes the stream.
   */
  InputStream read(String name, long offset, long length) throws IOException;

  /** The object's size in bytes, or empty if there is none. */
  OptionalLong size(String name) throws IOException;

  /**
   * The objects whose names begin with {@code prefix} and are after {@code startAfter} (empty:
   * all), in name order. Fetched page by page while iterating, so memory does not grow with the
   * number of objects; {@code next} may throw the failures named above, {@link IOException} as
   * {@link java.io.UncheckedIOException}.
   */
  Iterator<StoredObject> list(String prefix, String startAfter) throws IOException;

  /**
   * Lists one level of a small folder, whose name ends with a slash. A bucket does this without
   * passing the objects and delete markers in the subfolders.
   */
  default FolderListing listFolder(String folder) throws IOException {
    return FolderListing.bySkipping(this, folder);
  }

  /** Deletes the object; deleting an object that does not exist is no failure. */
  void delete(String name) throws IOException;

  /** Reads a whole object for {@link #replaceIfUnchanged}; empty if this store cannot do that. */
  default Optional<TaggedObject> readTagged(String name) throws IOException {
    return Optional.empty();
  }

  /**
   * Stores an object again with {@code If-Match}. Returns false if it has another tag by now, or
   * was deleted. Some servers ignore or refuse that condition, so callers test it first.
   */
  default boolean replaceIfUnchanged(String name, TaggedObject object) throws IOException {
    return false;
  }

  /** Whether {@link #create} decides by ballots, and not by a conditional write. */
  default boolean usesBallots() {
    return false;
  }

  /** Asks an S3 bucket whether it keeps versions and locks them; empty for other stores. */
  default Optional<BucketProtection> protection() throws IOException {
    return Optional.empty();
  }

  /**
   * Tries every kind of request that backups rely on, with a few objects below {@code probes/}, and
   * deletes them. Takes seconds. Empty if the store is not a bucket that can be written.
   */
  default Optional<BucketReport> checkBucket() throws IOException {
    return Optional.empty();
  }

  @Override
  void close();
}
