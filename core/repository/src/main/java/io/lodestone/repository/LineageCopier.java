package io.lodestone.repository;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.copy.RepositoryCopyRun;
import io.lodestone.repository.lineage.SuccessionLog;
import io.lodestone.repository.notes.DamageListener;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.storage.LockRenewal;
import io.lodestone.repository.storage.RepositoryStorage;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Copies a lineage and its notes to another repository, in an order that is safe to interrupt.
 * Thread-safe. {@link Repository} documents the methods.
 */
@NullMarked
final class LineageCopier {
  private final RepositoryStorage storage;
  private final DamageListener damage;

  LineageCopier(RepositoryStorage storage, DamageListener damage) {
    this.storage = storage;
    this.damage = damage;
  }

  RepositoryCopyReport copyTo(
      RepositoryStorage destination, Lineage lineage, RepositoryCopySettings settings)
      throws IOException, InterruptedException {
    // Some entries are decoded and written anew. They must not lose their encryption.
    RepositoryStorage copy =
        destination.cipher().newest().isPresent()
            ? destination
            : new RepositoryStorage(destination.store(), storage.cipher(), destination.root());
    if (storage.store().location().equals(copy.store().location())) {
      throw new LodestoneException(
          storage.store().location() + " cannot be copied into itself", "use a different address");
    }
    copy.root().requireConditions();
    Optional<LineageOrigin> origin = storage.origins().recorded(lineage);
    Optional<LineageOrigin> copied =
        origin.isPresent() ? copy.origins().recorded(lineage) : Optional.empty();
    RepositoryCopyRun.Preparation notes =
        () -> {
          copy.root().announce(storage.root().version());
          // Without the origin, a restore from the copy would not know of a loss of data.
          if (origin.isPresent() && copied.map(origin.get()::updates).orElse(true)) {
            copy.origins().record(lineage, origin.get());
          }
          new SuccessionLog(storage.origins()).copyTo(new SuccessionLog(copy.origins()));
          storage.fileSets().copyTo(copy.fileSets());
        };
    // Read first, so that the copy never counts as repaired by a base that it lacks.
    MemberChecks.State members =
        new MemberChecks(storage.log(lineage)).readForCopy(settings.writer().clock().instant());
    new WriterSilence()
        .await(copy.log(lineage), lineage, settings.holder(), settings.writer().clock());
    RepositoryCopyReport report =
        RepositoryCopyRun.copy(
            storage.log(lineage), copy.log(lineage), copy.root(), lineage, settings, damage, notes);
    new OwnerRecords(storage.origins()).copyTo(new OwnerRecords(copy.origins()), lineage);
    new MemberChecks(copy.log(lineage)).replaceWith(members);
    if (origin.isPresent() && copied.isPresent() && origin.get().hasEndedLossOf(copied.get())) {
      // A loss ends in the copy only now that it has the restored data.
      copy.origins().record(lineage, origin.get());
    }
    new LockRenewal(copy.log(lineage)).run();
    return report;
  }
}
