package io.lodestone.repository.format;

import io.lodestone.api.LeaseId;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Tells how to find the live leases without reading the whole backup log. First take the table of
 * leases in entry {@code checkpointSeq}; if that is a BASE, take its own leases. Then apply the
 * lease items of the entries {@code changedSeqs}, in ascending order. Immutable.
 *
 * @param table the table as objects before version 5 have it
 */
public record LeaseCheckpointRef(
    long checkpointSeq,
    List<Long> changedSeqs,
    Optional<List<LeaseFacts>> table,
    Optional<PackedLeases> packedTable) {
  public static final LeaseCheckpointRef NONE = new LeaseCheckpointRef(0, List.of());

  public LeaseCheckpointRef {
    changedSeqs = List.copyOf(changedSeqs);
    table = table.map(List::copyOf);
  }

  /** A trail without a table. */
  public LeaseCheckpointRef(long checkpointSeq, List<Long> changedSeqs) {
    this(checkpointSeq, changedSeqs, Optional.empty(), Optional.empty());
  }

  /** A live lease; the id in hex, times in seconds. */
  public record LeaseFacts(String id, long granted, long remaining) {
    private LeaseState state() {
      return new LeaseState(new LeaseId(Long.parseUnsignedLong(id, 16)), granted, remaining);
    }
  }

  public boolean hasTable() {
    return table.isPresent() || packedTable.isPresent();
  }

  public LeaseCheckpointRef withoutTable() {
    return withTableOf(NONE);
  }

  /** This trail with the table of {@code other}, or with none if that has none. */
  public LeaseCheckpointRef withTableOf(LeaseCheckpointRef other) {
    return new LeaseCheckpointRef(checkpointSeq, changedSeqs, other.table, other.packedTable);
  }

  /**
   * Passes on the leases of the table.
   *
   * @param object the name of the entry, for errors
   */
  public void readTable(String object, Consumer<StreamItem> action) {
    table.ifPresent(leases -> leases.forEach(lease -> action.accept(lease.state())));
    packedTable.ifPresent(leases -> leases.forEach(object, action));
  }
}
