package io.lodestone.restore;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.point.LogTail;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The point of a repository that a restore takes.
 *
 * @param tail the end of the lineage; empty if that is not known
 */
@NullMarked
public record BackupPoint(Lineage lineage, long revision, Optional<LogTail> tail) {
  /** Returns how many revisions the backup has after this point. */
  public long leftOutRevisions() {
    return Math.max(0, tail.map(LogTail::revision).orElse(0L) - revision);
  }
}
