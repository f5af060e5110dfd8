package io.lodestone.restore.gardener;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.revisions.RevisionLimitStream;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reads a backup of one cluster that Gardener's etcd-backup-restore has written: the newest
 * snapshot at or below the requested revision, and the events after it. All objects in the
 * directories below the store's address count as backups of that one cluster. Thread-safe.
 *
 * <p>Such a backup has less information than a Lodestone repository. Leases, users and roles are
 * those of the snapshot. If a key was put later with a lease that is not in the snapshot, the key
 * is restored without a lease, as in Gardener's own restore.
 */
public final class GardenerSource implements RevisionSource {
  private final ObjectStore store;
  private final Path spoolDirectory;
  private final OptionalLong until;

  /**
   * @param store the caller closes it
   * @param spoolDirectory where objects are unpacked, one at a time
   */
  public GardenerSource(ObjectStore store, Path spoolDirectory) {
    this(store, spoolDirectory, OptionalLong.empty());
  }

  private GardenerSource(ObjectStore store, Path spoolDirectory, OptionalLong until) {
    this.store = store;
    this.spoolDirectory = spoolDirectory;
    this.until = until;
  }

  /** The same chain, cut at main revision {@code revision}. */
  public GardenerSource at(long revision) {
    return new GardenerSource(store, spoolDirectory, OptionalLong.of(revision));
  }

  /**
   * The same chain, cut at the last main revision that etcd-backup-restore had received at {@code
   * time}, by its clock. Fails if the chain has no information about that time.
   */
  public GardenerSource at(Instant time) throws IOException {
    return at(new GardenerClock(store, spoolDirectory, list()).revisionAt(time));
  }

  @Override
  public RevisionStream openAtBase(Reason reason) throws IOException, InterruptedException {
    List<GardenerObject> chain = chain(list());
    RevisionStream stream = GardenerStream.open(store, spoolDirectory, chain, reason);
    return until.isPresent() ? new RevisionLimitStream(stream, until.getAsLong()) : stream;
  }

  /** Begins with a base again, since a chain can only be read from a snapshot on. */
  @Override
  public RevisionStream openAfter(long revision) throws IOException, InterruptedException {
    return openAtBase(Reason.INITIAL);
  }

  private List<GardenerObject> list() throws IOException {
    List<GardenerObject> objects = new ArrayList<>();
    Iterator<StoredObject> listed = store.list("", "");
    while (listed.hasNext()) {
      StoredObject next = listed.next();
      GardenerObject.of(next.name(), next.sizeBytes()).ifPresent(objects::add);
    }
    objects.sort(
        Comparator.comparingLong(GardenerObject::lastRevision)
            .thenComparing(GardenerObject::created));
    return objects;
  }

  /** The snapshot, and the events that are needed after it. */
  private List<GardenerObject> chain(List<GardenerObject> objects) {
    Optional<GardenerObject> full =
        objects.stream()
            .filter(
                object -> object.full() && object.lastRevision() <= until.orElse(Long.MAX_VALUE))
            .reduce((older, newer) -> newer)
            .or(() -> objects.stream().filter(GardenerObject::full).findFirst());
    if (full.isEmpty()) {
      throw new LodestoneException(
          "there is no etcd-backup-restore snapshot at " + store.location(),
          "use the address that contains the v1 or v2 directory with the Full-... objects");
    }
    List<GardenerObject> chain = new ArrayList<>(List.of(full.get()));
    objects.stream()
        .filter(object -> !object.full() && object.lastRevision() > full.get().lastRevision())
        .filter(object -> object.firstRevision() <= until.orElse(Long.MAX_VALUE))
        .sorted(
            Comparator.comparingLong(GardenerObject::firstRevision)
                .thenComparingLong(GardenerObject::lastRevision))
        .forEach(chain::add);
    return chain;
  }
}
