package io.lodestone.restore.archive;

import io.lodestone.api.LodestoneException;

/** Reports that a file or an object is readable, and holds no etcd snapshot. */
final class NoSnapshotException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  NoSnapshotException(String name) {
    super(
        name + " contains no etcd snapshot",
        "specify a snapshot file, which may be"
            + " compressed (gzip, bzip2, zstd), in a zip or tar archive, or encrypted with age; unpack any other format first");
  }
}
