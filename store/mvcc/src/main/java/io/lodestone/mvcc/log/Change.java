package io.lodestone.mvcc.log;

import io.lodestone.revisions.RevisionRecord;
import java.util.Optional;

/**
 * One change of a key that has become visible to readers. Immutable.
 *
 * @param existed whether the key existed before the change
 * @param previous the row that the change replaced; empty if the key did not exist, or if no
 *     listener {@linkplain io.lodestone.mvcc.ChangeListener#needsPrevious needed it}
 */
public record Change(RevisionRecord record, boolean existed, Optional<RevisionRecord> previous) {
  /** A change with the row that it replaced, if there was one. */
  public Change(RevisionRecord record, Optional<RevisionRecord> previous) {
    this(record, previous.isPresent(), previous);
  }

  /** Whether the change replaced a row that was not read. */
  public boolean lacksPrevious() {
    return existed && previous.isEmpty();
  }

  /** The size of the stored rows before and after the change. */
  public long valueBytes() {
    return (long) record.value().size() + previous.map(row -> row.value().size()).orElse(0);
  }
}
