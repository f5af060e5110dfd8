package io.lodestone.restore;

import io.lodestone.api.LodestoneException;
import org.jspecify.annotations.NullMarked;

/** A member was not restored, because its peers were restored to another point. */
@NullMarked
public final class OtherPointException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  private final String lineage;
  private final long revision;

  OtherPointException(String peers, String lineage, long revision, BackupPoint asked) {
    super(
        "this member would start with revision "
            + asked.revision()
            + " of lineage "
            + asked.lineage()
            + ", and could not join "
            + peers
            + ", restored from revision "
            + revision
            + " of lineage "
            + lineage,
        "to start over, restore every member at revision "
            + asked.revision()
            + "; to join the others, restore this one at revision "
            + revision);
    this.lineage = lineage;
    this.revision = revision;
  }

  /** Returns the lineage that the peers were restored from. */
  public String lineage() {
    return lineage;
  }

  /** Returns the revision that the peers were restored from. */
  public long revision() {
    return revision;
  }
}
