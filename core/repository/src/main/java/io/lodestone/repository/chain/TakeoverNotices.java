package io.lodestone.repository.chain;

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
 * <p>Notices are left with ballots too, since a paused writer may have begun without them.
 * Stateless.
 */
@NullMarked
public final class TakeoverNotices {

  private TakeoverNotices() {}

  /** Announces an append after an entry of {@code epoch}, which is 0 for an empty log. */
  public static void leave(EntryLog log, long epoch) throws IOException {
    IdempotentCreate.overwrite(log.store(), name(log, epoch), ByteString.EMPTY);
  }

  public static boolean exists(EntryLog log, long epoch) throws IOException {
    return log.store().size(name(log, epoch)).isPresent();
  }

  private static String name(EntryLog log, long epoch) {
    return log.names().root() + "takeovers/" + LineageObjectNames.digits(epoch);
  }
}
