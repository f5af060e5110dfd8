package io.lodestone.repository.notes;

import com.google.common.base.Ascii;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.EntryHeader;
import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * How far the object locks of a lineage have been renewed. Immutable.
 *
 * @param baseSeq the base for which the last renewal has ended; 0 if none has
 * @param renewedUpTo the time of the last base whose renewal succeeded, or else of the oldest base
 * @param partial whether the objects that can change were left out, for lack of {@code If-Match}
 * @param failure why the last renewal failed
 */
@NullMarked
public record LockRenewalRecord(
    long baseSeq, Instant renewedUpTo, boolean partial, Optional<String> failure) {
  private static final int LONGEST_FAILURE = 600;

  public LockRenewalRecord {
    Objects.requireNonNull(renewedUpTo);
    failure = failure.map(text -> Ascii.truncate(text, LONGEST_FAILURE, "..."));
  }

  public static String objectName(EntryLog log) {
    return log.names().check("locks");
  }

  /** Empty if the bucket has no object lock, or only earlier builds have written the lineage. */
  public static Optional<LockRenewalRecord> read(EntryLog log) throws IOException {
    return Notes.read(log.store(), objectName(log), LockRenewalRecord.class);
  }

  /** Whether the renewal for this base has done all that the server allows. */
  public boolean hasRenewed(EntryHeader base) {
    return failure.isEmpty() && baseSeq == base.seq() && renewedUpTo.equals(base.state().at());
  }

  public void write(EntryLog log) throws IOException {
    Notes.write(log.store(), objectName(log), this);
  }
}
