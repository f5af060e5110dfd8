package io.lodestone.revisions;

import io.lodestone.api.LeaseId;
import java.io.IOException;
import java.util.Collection;

/**
 * A source of data that can be read as a {@link RevisionStream}, such as a running store or a data
 * directory. It may be opened several times, also at the same time.
 */
public interface RevisionSource {

  /** Starts with a base of everything the source holds now, then its tail. */
  RevisionStream openAtBase(StreamItem.Reason reason) throws IOException, InterruptedException;

  /**
   * Continues after {@code revision}, which the caller has complete: the first record is of {@code
   * revision + 1}. If the source cannot do that exactly (it has compacted past it, or holds another
   * history), the stream starts with a base and says why.
   */
  RevisionStream openAfter(long revision) throws IOException, InterruptedException;

  /**
   * The same for a caller that has these leases. The stream also reports the end of those that the
   * source no longer has, which a running cluster could not know of otherwise.
   */
  default RevisionStream openAfter(long revision, Collection<LeaseId> leases)
      throws IOException, InterruptedException {
    return openAfter(revision);
  }

  /** The highest revision of which a copy has heard, even if it lacks it; 0 if it knows none. */
  default long highestSeenRevision() throws IOException {
    return 0;
  }
}
