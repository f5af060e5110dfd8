package io.lodestone.restore;

import io.lodestone.repository.notes.V2Note;
import io.lodestone.restore.keys.KeyDifference;
import io.lodestone.restore.users.UserChanges;
import io.lodestone.revisions.leases.HolderChanges;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/**
 * Receives the progress of a restore. Warnings may come from any thread; everything else comes on
 * the thread that runs the restore, which waits for the listener.
 */
@NullMarked
public interface RestoreListener {
  /** Reports something that a person should know, such as damage that the restore has avoided. */
  default void warning(String text) {
    LoggerFactory.getLogger(Restore.class)
        .atWarn()
        .addKeyValue("warning", text)
        .log("the restore needs attention");
  }

  /** Reports, before {@link #opened}, that the backup may continue in later lineages. */
  default void lineageReplaced(String explanation) {
    warning(explanation);
  }

  /**
   * Reports that the source is open, and nothing is written yet.
   *
   * @param point present if the source is a repository
   */
  default void opened(Optional<BackupPoint> point) {}

  /** Reports the number of rows read, regularly and at the end. A detour counts from 0 again. */
  default void rowsRead(long rows) {}

  /** Returns whether to call {@link #bytesRead}. Its total costs a listing of the repository. */
  default boolean wantsBytes() {
    return false;
  }

  /** Reports how much of a repository has been read. The total is an estimate. */
  default void bytesRead(long bytes, long totalBytes) {}

  /** Returns whether to call {@link #holdersCompared}. */
  default boolean wantsHolderChanges() {
    return false;
  }

  /** Reports the leased keys whose holder changed after an earlier point. Their leases end. */
  default void holdersCompared(HolderChanges changes) {}

  /**
   * Returns whether to call {@link #usersCompared} for the newest point too, which costs reading
   * the beginning of its base twice.
   */
  default boolean wantsUsers() {
    return false;
  }

  /** Reports what a full restore from a repository does to the users, before it writes. */
  default void usersCompared(UserChanges changes) {
    changes.differences().forEach(this::warning);
  }

  /** Reports that the backed-up cluster had v2 keys, which a finished restore lacks. */
  default void v2KeysLeftOut() {
    warning(V2Note.NOT_RESTORED);
  }

  /** Reports how many selected keys have been compared with the cluster, beginning with 0. */
  default void keysCompared(long keys) {}

  /** Reports a key that differs between source and cluster, whether it is written or not. */
  default void keyDiffers(KeyDifference difference) {}

  /** Reports that a restore of keys is about to fail, and how many keys it has written. */
  default void brokeOff(long writtenKeys) {}
}
