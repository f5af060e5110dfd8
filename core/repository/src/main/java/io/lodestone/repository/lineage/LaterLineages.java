package io.lodestone.repository.lineage;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Describes what a restore leaves out if its lineage has been replaced, as by a recovery, a repair
 * or a migration. A restore counts revisions and compares lease holders only within one lineage.
 */
@NullMarked
public final class LaterLineages {
  private LaterLineages() {}

  /**
   * Returns the warning for a restore of a whole cluster from {@code restored}; empty if that
   * lineage is still in use. A failure to read the others becomes a warning too, since the restore
   * does not need them.
   */
  public static Optional<String> warning(Repository repository, Lineage restored) {
    List<String> ends;
    try {
      ends = endsOfSuccessors(repository, restored);
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      return Optional.of("cannot tell whether the backup has later lineages: " + FailureText.of(e));
    }
    return ends.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the cluster was replaced after this point, and its backup continues in "
                + String.join(" and ", ends)
                + ". Those writes are left out too, but are not counted. Locks may have"
                + " changed their holder in them, so all leases end except those of Kubernetes");
  }

  /**
   * Returns whether another lineage has taken the place of this one. Damage that leaves this open
   * counts as yes. Fails if the store is out of reach.
   */
  public static boolean exist(Repository repository, Lineage restored) throws IOException {
    try {
      return !successors(repository, restored).isEmpty();
    } catch (UnreachableStoreException e) {
      throw e;
    } catch (LodestoneException e) {
      return true;
    }
  }

  private static List<Lineage> successors(Repository repository, Lineage restored)
      throws IOException {
    if (repository.lineages().size() <= 1) {
      return List.of();
    }
    List<Lineage> inUse = new Successions(repository).inUse(restored);
    return inUse.contains(restored) ? List.of() : inUse;
  }

  private static List<String> endsOfSuccessors(Repository repository, Lineage restored)
      throws IOException {
    List<String> ends = new ArrayList<>();
    for (Lineage later : successors(repository, restored)) {
      ends.add(
          "lineage "
              + later
              + LogTail.read(repository.log(later)).map(LaterLineages::upTo).orElse(""));
    }
    return ends;
  }

  private static String upTo(LogTail tail) {
    return " up to revision " + tail.revision() + " at " + Quantities.time(tail.at());
  }
}
