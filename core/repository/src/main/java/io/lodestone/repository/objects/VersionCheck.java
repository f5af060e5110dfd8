package io.lodestone.repository.objects;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** The part of a bucket's check that tries old versions and object lock. Confined to one thread. */
@NullMarked
public interface VersionCheck extends AutoCloseable {
  /** How many objects a check lists by one request. */
  int PAGE_KEYS = BucketCheck.PAGE_KEYS;

  /** A request needs a permission that the credentials lack. The message names the permissions. */
  final class MissingPermissionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MissingPermissionException(String permissions, Exception cause) {
      super(permissions, cause);
    }
  }

  /** Shows whether the bucket is versioned, without the permission to read its settings. */
  boolean hasVersionId(String name);

  /** Overwrites one probe and deletes another. Fails unless both can still be read as they were. */
  void changeAndReadPast(ProbeObjects probes) throws IOException;

  /** Fails unless a new version survives its deletion, and has a retention. */
  void writeAndDeleteVersion(String name);

  @Override
  void close();
}
