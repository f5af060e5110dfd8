package io.lodestone.repository.notes;

import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.IdempotentCreate;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.point.RestorePlan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Stores the {@code HashKV} hashes that the source cluster of one lineage has reported for some
 * revisions. To check the backup, the same hash is computed from the stored data and compared. Each
 * {@link SourceHash} is an object of its own.
 */
public final class SourceHashes {

  /** Limits how many older hashes are tried if none of the newest can be compared. */
  private static final int MOST_TRIED = 64;

  private final EntryLog log;

  public SourceHashes(EntryLog log) {
    this.log = log;
  }

  /**
   * Stores a hash, which is durable when this returns. If the revision already has a hash, that one
   * stays.
   */
  public void keep(SourceHash hash) throws IOException {
    boolean unused =
        IdempotentCreate.create(
            log.store(), log.names().sourceHash(hash.revision()), HeaderJson.write(hash));
  }

  /** The revisions that have a hash, ascending. */
  public List<Long> revisions() throws IOException {
    String directory = log.names().sourceHashes();
    List<Long> revisions = new ArrayList<>();
    Iterator<StoredObject> listed = log.store().list(directory, "");
    while (listed.hasNext()) {
      OptionalLong revision = log.names().numberOf(directory, listed.next().name());
      revision.ifPresent(revisions::add);
    }
    return revisions;
  }

  /** The hash of a revision; empty if the source was not asked for it. */
  public Optional<SourceHash> of(long revision) throws IOException {
    return Notes.read(log.store(), log.names().sourceHash(revision), SourceHash.class);
  }

  /** The newest hash with which the backup can be compared. Only the newest 64 are tried. */
  public Optional<SourceHash> newestComparable(RecoveryPointIndex recoveryPoints)
      throws IOException {
    return newest(any -> true, hash -> isComparable(recoveryPoints, hash));
  }

  public Optional<SourceHash> newestComparable() throws IOException {
    // A large database has no hashes, and the index costs several requests.
    return revisions().isEmpty()
        ? Optional.empty()
        : newestComparable(RecoveryPointIndex.read(log));
  }

  /** The newest hash with which the state that a restore reads can be compared. */
  public Optional<SourceHash> newestComparable(RestorePlan plan) throws IOException {
    long compacted = log.header(plan.baseSeq()).state().compactScheduled();
    return newest(
        revision -> revision <= plan.revision(), hash -> compacted <= hash.compactRevision());
  }

  /** The newest hash that passes both tests. Only the newest 64 that pass the first are tried. */
  private Optional<SourceHash> newest(Predicate<Long> ofRevision, Predicate<SourceHash> wanted)
      throws IOException {
    List<Long> revisions = revisions().stream().filter(ofRevision).toList();
    int oldest = Math.max(revisions.size() - MOST_TRIED, 0);
    for (int i = revisions.size() - 1; i >= oldest; i--) {
      Optional<SourceHash> hash = of(revisions.get(i)).filter(wanted);
      if (hash.isPresent()) {
        return hash;
      }
    }
    return Optional.empty();
  }

  /**
   * Whether the backup can be compared with a hash. False if the revision cannot be restored, or
   * only from a base that is compacted further than the source was when it returned the hash.
   */
  public static boolean isComparable(RecoveryPointIndex recoveryPoints, SourceHash hash) {
    return isCovered(recoveryPoints, hash.revision())
        && recoveryPoints.covering(hash.revision()).base().state().compactScheduled()
            <= hash.compactRevision();
  }

  private static boolean isCovered(RecoveryPointIndex recoveryPoints, long revision) {
    return recoveryPoints.recoverable().stream().anyMatch(range -> range.covers(revision));
  }

  /** Deletes the hashes of revisions that can no longer be restored. */
  public void dropExpired(RecoveryPointIndex recoveryPoints) throws IOException {
    long end =
        recoveryPoints.newest().map(RecoverableRange::end).map(last -> last.revision()).orElse(0L);
    for (long revision : revisions()) {
      if (revision <= end && !isCovered(recoveryPoints, revision)) {
        log.store().delete(log.names().sourceHash(revision));
      }
    }
  }
}
