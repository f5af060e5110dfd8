package io.lodestone.repository.lookup;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Later versions of some keys, which replace those of a state. Spills to disk. Confined to one
 * thread.
 */
@NullMarked
public final class KeyOverlay implements AutoCloseable {
  private static final long MEMORY_BYTES = 4 << 20;

  private final Path spool;
  private final SpillingMap rows;
  private Optional<SpillingMap> byRevision = Optional.empty();

  /** Reads the rows that exist, in the order of their revisions. */
  @FunctionalInterface
  public interface Cursor {
    Optional<RevisionRecord> next() throws IOException;
  }

  public KeyOverlay(Path spool) {
    this.spool = spool;
    this.rows = new SpillingMap(spool, MEMORY_BYTES);
  }

  public void put(KeyValue row) throws IOException {
    rows.put(ByteString.copyFrom(row.getKey().toByteArray()), row.toByteString());
  }

  /** Records that a key does not exist. */
  public void remove(ByteString key) throws IOException {
    put(KeyValue.newBuilder().setKey(key).build());
  }

  public boolean replaces(ByteString key) throws IOException {
    return !key.isEmpty() && rows.get(key).isPresent();
  }

  /** The row of a key that this overlay replaces; empty if the key does not exist. */
  public Optional<RevisionRecord> get(ByteString key) throws IOException {
    KeyValue row = KeyValue.parseFrom(rows.get(key).orElse(ByteString.EMPTY));
    return row.getModRevision() == 0
        ? Optional.empty()
        : Optional.of(RevisionRecord.put(new Revision(row.getModRevision(), 0), row));
  }

  /** Opens a cursor. After this, the overlay must not change. */
  public Cursor open() throws IOException {
    if (byRevision.isEmpty()) {
      byRevision = Optional.of(new SpillingMap(spool, MEMORY_BYTES));
      sortInto(byRevision.get());
    }
    EntryCursor sorted = byRevision.get().entries(KeyRange.all());
    return new Cursor() {
      private Revision last = new Revision(0, 0);

      @Override
      public Optional<RevisionRecord> next() throws IOException {
        if (!sorted.next()) {
          return Optional.empty();
        }
        KeyValue row = KeyValue.parseFrom(sorted.value());
        long main = row.getModRevision();
        last = new Revision(main, main == last.main() ? last.sub() + 1 : 0);
        return Optional.of(RevisionRecord.put(last, row));
      }
    };
  }

  private void sortInto(SpillingMap sorted) throws IOException {
    for (EntryCursor entry = rows.entries(KeyRange.all()); entry.next(); ) {
      long revision = KeyValue.parseFrom(entry.value()).getModRevision();
      if (revision > 0) {
        ByteBuffer place = ByteBuffer.allocate(Long.BYTES + entry.key().size()).putLong(revision);
        entry.key().copyTo(place);
        sorted.put(ByteString.copyFrom(place.flip()), entry.value());
      }
    }
  }

  @Override
  public void close() throws IOException {
    try (rows) {
      if (byRevision.isPresent()) {
        byRevision.get().close();
      }
    }
  }
}
