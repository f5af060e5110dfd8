package io.lodestone.restore.archive;

import io.lodestone.api.LodestoneException;
import io.lodestone.restore.remedy.RestoreRemedy;

/** Reports that the address of a repository names one file or object, such as a snapshot. */
public final class NotARepositoryException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  NotARepositoryException(String name) {
    super(
        name + " is a single file, but this needs a repository",
        "if it is a snapshot, import it into a repository first");
    remediedBy(RestoreRemedy.IMPORT_SNAPSHOTS);
  }
}
