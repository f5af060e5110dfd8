package io.lodestone.migrate.lockstep;

import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.RevisionStream;
import java.io.IOException;

/**
 * Stores a snapshot of the source for a {@link HistorySynthesizer}. The snapshot has to be read
 * twice: first to plan the writes, and then to make them.
 */
public interface SnapshotBuffer {

  /** Returns a sink for a new base, which replaces the previous one. */
  RevisionSink put() throws IOException;

  /** The base that was committed last, as a stream that ends after it. */
  RevisionStream take() throws IOException;
}
