package io.lodestone.restore.archive;

import io.lodestone.api.LodestoneException;

/** Reports that a file or an object is readable, and holds no etcd snapshot. */
final class NoSnapshotException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  NoSnapshotException(String name) {
    super(
        name + " contains no etcd snapshot",
        "specify a snapshot file, which may be packed with zip, gzip, bzip2, zstd, tar"
            + " or age; unpack any other format first");
  }
}
