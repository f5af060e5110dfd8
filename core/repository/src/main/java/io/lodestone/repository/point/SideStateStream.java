package io.lodestone.repository.point;

import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.BaseHeaderFields.SideCounts;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AlarmState;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.MemberState;
import io.lodestone.revisions.StreamItem.RoleState;
import io.lodestone.revisions.StreamItem.SideState;
import io.lodestone.revisions.StreamItem.UserState;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads a base up to its first row. The header counts the leases, users, roles, alarms and members,
 * so the stream ends without downloading a part that has only rows. Only a base without a state of
 * authentication is read until that row. Confined to one reader.
 */
@NullMarked
public final class SideStateStream implements RevisionStream {
  private final EntryLog log;
  private final long baseSeq;
  private @Nullable LogStream base;
  private long unreadCounted;
  private boolean hasAuthState;
  private boolean ended;

  /** Reads nothing yet, so that damage shows when the stream is read, as for other streams. */
  public SideStateStream(EntryLog log, long baseSeq) {
    this.log = log;
    this.baseSeq = baseSeq;
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
    LogStream items = base == null ? open() : base;
    StreamItem item = ended ? new End() : items.next();
    if (!(item instanceof BaseStart || item instanceof SideState)) {
      ended = true;
      return Optional.of(new End());
    }
    hasAuthState |= item instanceof AuthState;
    unreadCounted -= isCounted(item) ? 1 : 0;
    ended = hasAuthState && unreadCounted == 0;
    return Optional.of(item);
  }

  private static boolean isCounted(StreamItem item) {
    return item instanceof LeaseState
        || item instanceof UserState
        || item instanceof RoleState
        || item instanceof AlarmState
        || item instanceof MemberState;
  }

  private LogStream open() throws IOException {
    OpenedObject<EntryHeader> entry = log.read(baseSeq);
    // This refuses an entry that has expired meanwhile.
    LogStream items = LogStream.of(log, entry);
    base = items;
    SideCounts side = entry.header().base().orElseThrow().side();
    unreadCounted = side.leases() + side.users() + side.roles() + side.alarms() + side.members();
    return items;
  }

  @Override
  public void close() {
    if (base != null) {
      base.close();
    }
  }
}
