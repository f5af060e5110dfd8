package io.lodestone.repository.notes;

import com.google.common.base.Ascii;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.objects.BucketReport;
import io.lodestone.repository.objects.ObjectStores;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The result of an agent's last check of its bucket. Immutable.
 *
 * @param settings the bucket's versioning and object lock at that time, in words
 */
@NullMarked
public record BucketRecord(Instant at, Optional<String> settings, List<Fault> faults) {
  private static final int LONGEST_TEXT = 1_000;

  public BucketRecord {
    Objects.requireNonNull(at);
    faults = List.copyOf(faults);
  }

  /**
   * A promise that the bucket does not keep.
   *
   * @param required whether no backup is safe without it
   */
  public record Fault(boolean required, String text, String hint) {
    public Fault {
      text = Ascii.truncate(text, LONGEST_TEXT, "...");
      Objects.requireNonNull(hint);
    }
  }

  public static BucketRecord of(BucketReport report, Instant at) {
    return new BucketRecord(
        at,
        report.settings(),
        report.faults().stream()
            .map(fault -> new Fault(fault.feature().isRequired(), fault.text(), fault.hint()))
            .toList());
  }

  public static String objectName(EntryLog log) {
    return log.names().check("bucket");
  }

  /** Empty if the repository is not in a bucket, or no agent has checked it for this lineage. */
  public static Optional<BucketRecord> read(EntryLog log) throws IOException {
    return ObjectStores.isRemote(log.store().location())
        ? Notes.read(log.store(), objectName(log), BucketRecord.class)
        : Optional.empty();
  }
}
