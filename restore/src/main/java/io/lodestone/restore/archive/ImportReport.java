package io.lodestone.restore.archive;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Shortfall;
import io.lodestone.repository.chain.Lineage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a {@link SnapshotImport} did with each file. Immutable.
 *
 * @param snapshots the readable snapshots, in the order of their revisions
 * @param skipped all other files
 */
public record ImportReport(List<Snapshot> snapshots, List<Skipped> skipped) {
  public ImportReport {
    snapshots = List.copyOf(snapshots);
    skipped = List.copyOf(skipped);
  }

  /** What became of a readable snapshot. */
  public enum Outcome {
    /** It is a new base of its lineage. */
    IMPORTED,
    /** Its lineage has this state already. */
    PRESENT,
    /** Its lineage has a later base, and a log grows only at its end. */
    TOO_OLD
  }

  /** A readable snapshot, and the lineage to which it belongs. */
  public record Snapshot(
      String name, long revision, SnapshotTime time, Lineage lineage, Outcome outcome) {}

  /**
   * A file that was not imported.
   *
   * @param failure why it could not be read; empty if it holds no snapshot
   */
  public record Skipped(String name, Optional<LodestoneException> failure) {}

  /** Returns the snapshots that the repository does not have now, each with the reason. */
  public List<Shortfall> shortfalls() {
    List<Shortfall> shortfalls = new ArrayList<>();
    for (Skipped file : skipped) {
      file.failure()
          .map(
              e ->
                  new Shortfall(
                      file.name() + " was not imported: " + e.getMessage(), e.hint(), e.remedies()))
          .ifPresent(shortfalls::add);
    }
    for (Snapshot snapshot : snapshots) {
      if (snapshot.outcome() == Outcome.TOO_OLD) {
        shortfalls.add(
            new Shortfall(
                snapshot.name()
                    + " was not imported: lineage "
                    + snapshot.lineage()
                    + " already has a later revision",
                "to keep it, import all snapshots into a new repository"));
      }
    }
    return shortfalls;
  }

  public long count(Outcome outcome) {
    return snapshots.stream().filter(snapshot -> snapshot.outcome() == outcome).count();
  }
}
