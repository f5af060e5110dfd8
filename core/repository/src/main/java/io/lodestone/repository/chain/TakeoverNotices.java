package io.lodestone.repository.chain;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * Spares a writer the listing after each entry, which costs as much as the entry itself.
 *
 * <p>Whoever appends after another writer's entry first leaves a notice for that writer's epoch.
 * Notices are never deleted. So a writer that finds none after an append knows that nobody has used
 * its number before. One that finds a notice has to list the log, since the takeover may have
 * failed. This holds only if the repository's version keeps out the builds that leave no notices.
 *
 * <p>Notices are left in every version, since a paused writer may have begun under another one.
 * Stateless.
 */
@NullMarked
public final class TakeoverNotices {
  /** Tells whether a repository uses notices. */
  public interface Rule {
    /** Reads the version anew, since it may have been raised after the repository was opened. */
    boolean requiresNotices() throws IOException;
  }

  /** The content of a notice that the version does not require. A required one is empty. */
  private static final ByteString VOLUNTARY = ByteString.copyFromUtf8("voluntary\n");

  private TakeoverNotices() {}

  /** Announces an append after an entry of {@code epoch}, which is 0 for an empty log. */
  public static void leave(EntryLog log, long epoch) throws IOException {
    leave(log, epoch, true);
  }

  /**
   * Like {@link #leave(EntryLog, long)}, in any version.
   *
   * @param required whether the repository's version requires notices
   */
  public static void leave(EntryLog log, long epoch, boolean required) throws IOException {
    IdempotentCreate.overwrite(
        log.store(), name(log, epoch), required ? ByteString.EMPTY : VOLUNTARY);
  }

  public static boolean exists(EntryLog log, long epoch) throws IOException {
    return log.store().size(name(log, epoch)).isPresent();
  }

  /** Whether any writer of this log has found a version that requires notices. */
  public static boolean areUsed(EntryLog log) throws IOException {
    return Iterators.any(log.store().list(directory(log), ""), notice -> notice.sizeBytes() == 0);
  }

  private static String name(EntryLog log, long epoch) {
    return directory(log) + LineageObjectNames.digits(epoch);
  }

  private static String directory(EntryLog log) {
    return log.names().root() + "takeovers/";
  }
}
