package io.lodestone.repository.notes;

import io.lodestone.repository.chain.EntryLog;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stores the last {@link SnapshotComparison} of a lineage that agreed, and those that did not. A
 * later agreement refutes no difference, since it is about a later part of the log.
 */
public final class SnapshotComparisons {
  /** Beyond this, the oldest differences stay, and the newest. */
  private static final int MOST_DIFFERENCES = 10;

  private final EntryLog log;

  /**
   * The content of the stored object.
   *
   * @param lastBaseSeq the newest snapshot that was compared; 0 if none was
   * @param differences those that nobody has accepted, the oldest first
   */
  public record Results(
      long lastBaseSeq, Optional<SnapshotComparison> agreed, List<SnapshotComparison> differences) {
    public Results {
      differences = List.copyOf(differences);
    }
  }

  public SnapshotComparisons(EntryLog log) {
    this.log = log;
  }

  public Results read() throws IOException {
    return Notes.read(log.store(), name(), Results.class)
        .orElse(new Results(0, Optional.empty(), List.of()));
  }

  public void add(SnapshotComparison result) throws IOException {
    Results known = read();
    if (result.difference().isEmpty()) {
      Notes.write(
          log.store(),
          name(),
          new Results(result.baseSeq(), Optional.of(result), known.differences()));
      return;
    }
    List<SnapshotComparison> differences =
        Stream.concat(known.differences().stream().limit(MOST_DIFFERENCES - 1), Stream.of(result))
            .toList();
    Notes.write(log.store(), name(), new Results(result.baseSeq(), known.agreed(), differences));
  }

  /** Forgets the differences. */
  public void accept() throws IOException {
    Results known = read();
    if (!known.differences().isEmpty()) {
      Notes.write(log.store(), name(), new Results(known.lastBaseSeq(), known.agreed(), List.of()));
    }
  }

  private String name() {
    return log.names().check("snapshot");
  }
}
