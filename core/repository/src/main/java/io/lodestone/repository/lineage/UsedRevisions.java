package io.lodestone.repository.lineage;

import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.notes.ClusterStart;
import io.lodestone.repository.notes.ClusterStarts;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The revision numbers that the clients of a cluster may have seen, in any of its histories. Every
 * revision bump starts above them. Immutable.
 *
 * @param backedUp the highest revision of any related lineage
 * @param starts the clusters that were made from these lineages, backed up or not
 */
@NullMarked
public record UsedRevisions(long backedUp, List<ClusterStart> starts) {
  /**
   * Starts and headers are not authenticated. A higher number in them is ignored, so that a forger
   * cannot make a restored cluster's revision overflow, even in clients that hold it in a double.
   */
  private static final long HIGHEST_CREDIBLE = 1L << 50;

  public UsedRevisions {
    starts = List.copyOf(starts);
  }

  /** Reads the revisions of every lineage in a repository, related or not. */
  public static UsedRevisions ofAllLineages(ObjectStore store) throws IOException {
    return read(new Origins(store, ContentCipher.NONE), Repository.open(store).lineages());
  }

  /** Reads the ends and the recorded starts of these lineages. Needs no keyset. */
  public static UsedRevisions read(Origins origins, List<Lineage> lineages) throws IOException {
    long backedUp = 0;
    List<ClusterStart> starts = new ArrayList<>();
    for (Lineage lineage : lineages) {
      EntryLog log = origins.log(lineage);
      long end = LogTail.read(log).map(LogTail::revision).orElse(0L);
      backedUp = end <= HIGHEST_CREDIBLE ? Math.max(backedUp, end) : backedUp;
      new ClusterStarts(log)
          .list().stream()
              .filter(start -> start.startRevision() <= HIGHEST_CREDIBLE)
              .forEach(starts::add);
    }
    return new UsedRevisions(backedUp, starts);
  }

  /**
   * Returns the lineages that may have had the same clients as {@code lineage}. A successor is not
   * always recognized, so this leaves out only unrelated clusters that ran at the same time.
   */
  public static List<Lineage> related(Origins origins, Lineage lineage, List<Lineage> all)
      throws IOException {
    if (all.size() <= 1 || !all.contains(lineage)) {
      return all;
    }
    List<ClusterHistory> histories = ClusterHistory.read(origins, all);
    ClusterHistory own =
        histories.stream().filter(one -> one.has(lineage)).findFirst().orElseThrow();
    return histories.stream()
        .filter(history -> history.equals(own) || !history.overlaps(own))
        .flatMap(history -> history.members().stream())
        .map(LineageOutline::lineage)
        .toList();
  }

  /** Returns the highest revision that is known to be in use. */
  public long highest() {
    return starts.stream().mapToLong(ClusterStart::startRevision).reduce(backedUp, Math::max);
  }
}
