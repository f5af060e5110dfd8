package io.lodestone.repository.write;

import io.lodestone.repository.format.BaseHeaderFields;
import io.lodestone.repository.format.BaseHeaderFields.SideCounts;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AlarmState;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.MemberState;
import io.lodestone.revisions.StreamItem.RoleState;
import io.lodestone.revisions.StreamItem.UserState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the entry of the backup log that holds a base (a full snapshot): its content and its
 * header. Confined to one thread.
 */
final class BaseEntryBuilder {
  private final BaseStart start;
  private final EntryBuilder builder;

  /** Side state that has to go before the rows which the builder had already. */
  private final List<StreamItem> head = new ArrayList<>();

  private Compaction compaction = Compaction.NEVER;
  private long leases;
  private long users;
  private long roles;
  private long alarms;
  private long members;

  public BaseEntryBuilder(BaseStart start, EntryBuilder builder) {
    this.start = start;
    this.builder = builder;
  }

  public void add(StreamItem item) throws IOException, InterruptedException {
    if (item instanceof Compaction said) {
      compaction = said;
      return;
    }
    if (!(item instanceof RevisionRecord)) {
      count(item);
      if (builder.hasReservedPart()) {
        head.add(item);
        return;
      }
    }
    builder.add(item);
  }

  /** Ends the content. When this returns, its parts are durable. */
  public EntryBuilder.Content finish() throws IOException, InterruptedException {
    return builder.hasReservedPart() ? builder.finishAfter(head) : builder.finish();
  }

  private void count(StreamItem item) {
    if (item instanceof LeaseState) {
      leases++;
    } else if (item instanceof UserState) {
      users++;
    } else if (item instanceof RoleState) {
      roles++;
    } else if (item instanceof AlarmState) {
      alarms++;
    } else if (item instanceof MemberState) {
      members++;
    }
  }

  public EntryBuilder entryBuilder() {
    return builder;
  }

  public Compaction compaction() {
    return compaction;
  }

  public BaseHeaderFields facts(long previousBaseSeq) {
    return BaseHeaderFields.of(
        start, previousBaseSeq, new SideCounts(leases, users, roles, alarms, members));
  }
}
