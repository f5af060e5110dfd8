package io.lodestone.repository.format;

import java.util.List;
import java.util.Optional;

/**
 * Tells how to find the live leases without reading the whole backup log. First take the table of
 * leases in entry {@code checkpointSeq}; if that is a BASE, take its own leases. Then apply the
 * lease items of the entries {@code changedSeqs}, in ascending order. Immutable.
 */
public record LeaseCheckpointRef(
    long checkpointSeq, List<Long> changedSeqs, Optional<List<LeaseFacts>> table) {
  public static final LeaseCheckpointRef NONE =
      new LeaseCheckpointRef(0, List.of(), Optional.empty());

  public LeaseCheckpointRef {
    changedSeqs = List.copyOf(changedSeqs);
    table = table.map(List::copyOf);
  }

  /** A live lease; the id in hex, times in seconds. */
  public record LeaseFacts(String id, long granted, long remaining) {}
}
