package io.lodestone.etcdfile.db;

import io.lodestone.api.Revision;
import io.lodestone.etcdfile.bolt.StreamingLeafReader;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads the first rows of a snapshot while it is still being downloaded. Which rows are the first
 * ones is a guess until the download is complete. Then {@link #rest} checks the guess, and returns
 * the other rows. Before that, the result must not be used. Often no rows can be read early; see
 * {@link StreamingLeafReader}. Not thread-safe.
 */
public final class StreamingRowReader implements AutoCloseable {
  private final Path file;
  private final StreamingLeafReader leaves;
  private Revision following = EtcdDatabase.FIRST;

  private StreamingRowReader(Path file, StreamingLeafReader leaves) {
    this.file = file;
    this.leaves = leaves;
  }

  /** Opens a file that is still being downloaded, but has its two meta pages already. */
  public static StreamingRowReader open(Path file) throws IOException {
    return new StreamingRowReader(file, StreamingLeafReader.open(file, RevisionBytes::isRowKey));
  }

  /** Called when the file's next bytes were written. */
  public void arrived(ByteBuffer piece) {
    leaves.arrived(piece);
  }

  /**
   * The next rows that can already be emitted. They have to be read completely before the next
   * call.
   */
  public ItemReader<RevisionRecord> next() throws IOException {
    ItemReader<RevisionRecord> rows = new RowCursor(leaves.next());
    return () -> {
      Optional<RevisionRecord> row = rows.next();
      row.ifPresent(told -> following = new Revision(told.main(), told.revision().sub() + 1));
      return row;
    };
  }

  /** The complete file without the emitted rows; empty if these were not its first rows. */
  public Optional<SnapshotFileSource> rest() throws IOException {
    try (EtcdDatabase database = EtcdDatabase.open(file)) {
      return database.beginsWith(leaves)
          ? Optional.of(SnapshotFileSource.from(file, following))
          : Optional.empty();
    }
  }

  @Override
  public void close() throws IOException {
    leaves.close();
  }
}
