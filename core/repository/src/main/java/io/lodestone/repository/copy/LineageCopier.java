package io.lodestone.repository.copy;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.lineage.SuccessionLog;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.retention.LockRenewal;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.WriterSilence;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Copies a lineage and its notes to another repository, in an order that is safe to interrupt. */
@NullMarked
public final class LineageCopier {
  private LineageCopier() {}

  /**
   * Updates the copy of a lineage in another repository to the present end of the lineage, also
   * while an agent writes to the original. Whenever it is interrupted, the copy can be restored up
   * to its last entry, and the next run continues there. Fails with {@code RepositoryHeldException}
   * while an agent writes to the copy, and if that log is not a copy of the original.
   */
  public static RepositoryCopyReport copy(
      Repository original, Repository destination, Lineage lineage, RepositoryCopySettings settings)
      throws IOException, InterruptedException {
    // Some entries are decoded and written anew. They must not lose their encryption.
    Repository copy =
        destination.cipher().newest().isPresent()
            ? destination
            : destination.withCipher(original.cipher());
    if (original.location().equals(copy.location())) {
      throw new LodestoneException(
          original.location() + " cannot be copied into itself", "use a different address");
    }
    copy.root().requireConditions();
    Optional<LineageOrigin> origin = original.origins().recorded(lineage);
    Optional<LineageOrigin> copied =
        origin.isPresent() ? copy.origins().recorded(lineage) : Optional.empty();
    RepositoryCopyRun.Preparation notes =
        () -> {
          copy.root().require(original.root().contentFeatures());
          // Without the origin, a restore from the copy would not know of a loss of data.
          if (origin.isPresent() && copied.map(origin.get()::updates).orElse(true)) {
            copy.origins().record(lineage, origin.get());
          }
          new SuccessionLog(original.origins()).copyTo(new SuccessionLog(copy.origins()));
          original.fileSets().copyTo(copy.fileSets());
        };
    // Read first, so that the copy never counts as repaired by a base that it lacks.
    MemberChecks.State members =
        new MemberChecks(original.log(lineage)).readForCopy(settings.writer().clock().instant());
    new WriterSilence().await(copy, lineage, settings.holder(), settings.writer().clock());
    RepositoryCopyReport report =
        RepositoryCopyRun.copy(
            original.log(lineage), copy.log(lineage), settings, original.damage(), notes);
    new OwnerRecords(original.origins()).copyTo(new OwnerRecords(copy.origins()), lineage);
    new MemberChecks(copy.log(lineage)).replaceWith(members);
    if (origin.isPresent() && copied.isPresent() && origin.get().hasEndedLossOf(copied.get())) {
      // A loss ends in the copy only now that it has the restored data.
      copy.origins().record(lineage, origin.get());
    }
    new LockRenewal(copy.log(lineage)).run();
    return report;
  }
}
