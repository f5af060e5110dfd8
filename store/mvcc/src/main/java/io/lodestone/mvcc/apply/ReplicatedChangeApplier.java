package io.lodestone.mvcc.apply;

import com.google.protobuf.ByteString;
import io.lodestone.api.leasepb.Lease;
import io.lodestone.mvcc.keyspace.AppliedState;
import io.lodestone.mvcc.keyspace.AuthItems;
import io.lodestone.mvcc.keyspace.CurrentKeyValue;
import io.lodestone.mvcc.keyspace.LeaseKeys;
import io.lodestone.mvcc.lease.LeaseTable;
import io.lodestone.mvcc.rocks.ColumnFamily;
import io.lodestone.mvcc.rocks.Cursor;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Applies changes that are copied from another store. The engine already has an earlier snapshot of
 * that store. Rows keep the revisions, versions and leases that they have in the other store. The
 * requests that made the changes are not evaluated again.
 */
public final class ReplicatedChangeApplier {
  /** From this number of keys on, one scan is quicker than a lookup of each. */
  private static final int MANY = 100;

  private final ApplyBatch batch;
  private final LeaseTable leases;
  private final RowWriter rows;

  public ReplicatedChangeApplier(ApplyBatch batch, LeaseTable leases) {
    this.batch = batch;
    this.leases = leases;
    this.rows = new RowWriter(batch);
  }

  /**
   * Applies changes that end at a {@link Complete} or after it: complete revisions. Together they
   * count as one log entry. Users and roles, if there are any, are complete and replace the
   * previous ones.
   */
  public void apply(List<StreamItem> items) {
    if (items.stream().anyMatch(AuthItems::isOne)) {
      clearUsers();
    }
    applyAll(items);
    AppliedState applied = batch.appliedState();
    batch.advanceTo(applied.applied(applied.appliedIndex() + 1, applied.appliedTerm()));
  }

  /** Applies the beginning of a revision, which does not count before the rest of it is applied. */
  public void begin(List<StreamItem> items) {
    applyAll(items);
    batch.spill();
  }

  /** Applies items. For many consecutive deletions, looks up their keys together. */
  private void applyAll(List<StreamItem> items) {
    List<RevisionRecord> deletions = new ArrayList<>();
    for (StreamItem item : items) {
      if (item instanceof RevisionRecord row && row.tombstone()) {
        deletions.add(row);
      } else {
        delete(deletions);
        deletions.clear();
        apply(item);
      }
    }
    delete(deletions);
  }

  private void delete(List<RevisionRecord> deletions) {
    if (deletions.size() < MANY) {
      deletions.forEach(this::apply);
      return;
    }
    deletions.forEach(this::requireNext);
    List<Optional<CurrentKeyValue>> heads =
        batch.heads(deletions.stream().map(RevisionRecord::key).toList());
    for (int i = 0; i < heads.size(); i++) {
      RevisionRecord row = deletions.get(i);
      rows.delete(row.revision(), row.key(), heads.get(i));
    }
  }

  private void apply(StreamItem item) {
    if (item instanceof RevisionRecord row) {
      apply(row);
    } else if (item instanceof Complete mark) {
      batch.advanceTo(batch.appliedState().atRevision(mark.revision()));
    } else if (item instanceof Compaction compaction) {
      compact(compaction.scheduled());
    } else if (item instanceof LeaseState lease) {
      store(lease);
    } else if (item instanceof LeaseGone gone) {
      batch.delete(ColumnFamily.LEASE, LeaseKeys.id(gone.id().value()));
      leases.remove(gone.id().value());
    } else if (AuthItems.isOne(item)) {
      AuthItems.write(item, batch::put);
    } else {
      throw new IllegalArgumentException("not of a tail: " + item);
    }
  }

  private void clearUsers() {
    try (Cursor rows = batch.settled().from(ColumnFamily.AUTH, ByteString.EMPTY)) {
      while (rows.next()) {
        batch.delete(ColumnFamily.AUTH, rows.key());
      }
    }
  }

  private void apply(RevisionRecord row) {
    requireNext(row);
    ByteString key = row.key();
    if (row.tombstone()) {
      rows.delete(row.revision(), key, batch.replaced(key));
    } else {
      CurrentKeyValue current = CurrentKeyValue.ofRow(row.value(), row.revision().sub());
      rows.put(current, batch.replaced(key));
    }
  }

  private void requireNext(RevisionRecord row) {
    if (row.main() != batch.revision() + 1) {
      throw new IllegalArgumentException(
          "revision " + row.main() + " does not follow " + batch.revision());
    }
  }

  /**
   * Applies a compaction. Ignores one that the base already had, since the stream repeats it after
   * the base.
   */
  private void compact(long revision) {
    if (revision > batch.appliedState().compactRevision()) {
      batch.compacted(revision);
    }
  }

  private void store(LeaseState state) {
    Lease lease =
        Lease.newBuilder()
            .setID(state.id().value())
            .setTTL(state.grantedTtlSeconds())
            .setRemainingTTL(state.remainingTtlSeconds())
            .build();
    leases.put(lease);
    batch.put(ColumnFamily.LEASE, LeaseKeys.id(lease.getID()), lease.toByteString());
  }
}
