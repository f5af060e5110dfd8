package io.lodestone.repository.verdict;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.LineageChoiceException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.UnauthenticatedException;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.state.SeenEntry;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a backup was rolled back. It was not if it has any of these:
 *
 * <ul>
 *   <li>the seen entry or a later one, in the same lineage. Merges and expiry keep a log's end;
 *   <li>a later base in that lineage, as when the repository was emptied and begun again;
 *   <li>a later state in the lineage that is now in use, as after a recovery or a migration.
 * </ul>
 *
 * <p>Only a base or a segment counts that the keyset vouches for, since anyone can append a claim.
 * Read the {@link SeenEntry} before the repository, or a running agent makes it look like a
 * rollback. Thread-safe.
 */
@NullMarked
public final class RollbackCheck {

  private final Repository repository;
  private final LineageResolver resolver;

  public RollbackCheck(Repository repository, Clock clock) {
    this.repository = repository;
    this.resolver = new LineageResolver(repository.warningTo(repeated -> {}), clock);
  }

  /** Empty if the backup has that entry, or something newer. */
  public Optional<BackupRollback> find(SeenEntry seen) throws IOException {
    return find(seen, Long.MAX_VALUE);
  }

  private Optional<BackupRollback> find(SeenEntry seen, long highestRevision) throws IOException {
    return hasEntry(seen, highestRevision) || hasLaterLineage(seen)
        ? Optional.empty()
        : Optional.of(new BackupRollback(seen));
  }

  /** The same for a caller that has read the newest point before, and is about to restore it. */
  public Optional<BackupRollback> findAt(SeenEntry seen, Lineage lineage, long revision)
      throws IOException {
    return find(seen, lineage.equals(seen.lineage()) ? revision : Long.MAX_VALUE);
  }

  /** The state after the newest base or segment of a lineage; empty if none can be read. */
  public Optional<LogState> end(Lineage lineage) throws IOException {
    return newest(repository.mirroredLog(lineage), state -> true);
  }

  private boolean hasEntry(SeenEntry seen, long highestRevision) throws IOException {
    EntryLog own = repository.mirroredLog(seen.lineage());
    EntryLog log = seen.authenticated() ? own : own.unauthenticated();
    if (newest(
            log, state -> seen.isReachedBy(Math.min(state.revision(), highestRevision), state.at()))
        .isPresent()) {
      return true;
    }
    long base =
        log.lastReadable(1, log.lastKnownSeq().orElse(0))
            .map(last -> last.state().baseSeq())
            .orElse(0L);
    return base > 0
        && verified(log, base).filter(state -> state.at().isAfter(seen.at())).isPresent();
  }

  private boolean hasLaterLineage(SeenEntry seen) throws IOException {
    Lineage current;
    try {
      if (resolver.lineages().isEmpty()) {
        return false;
      }
      current = resolver.current();
    } catch (LineageChoiceException e) {
      return false; // No lineage is known to have taken the place of the seen one.
    }
    // The order of a cluster's timelines does not depend on any clock.
    boolean nextTimeline =
        current.clusterId() == seen.lineage().clusterId()
            && current.timeline() > seen.lineage().timeline();
    return !current.equals(seen.lineage())
        && newest(
                repository.mirroredLog(current),
                state -> nextTimeline || state.at().isAfter(seen.at()))
            .isPresent();
  }

  /** Searches back from the log's end, as long as the headers claim a wanted state. */
  private static Optional<LogState> newest(EntryLog log, Predicate<LogState> wanted)
      throws IOException {
    Optional<EntryHeader> entry = log.lastReadable(1, log.lastKnownSeq().orElse(0));
    while (entry.isPresent() && wanted.test(entry.get().state())) {
      Optional<LogState> state =
          hasContent(entry.get()) ? verified(log, entry.get().seq()) : Optional.empty();
      if (state.filter(wanted).isPresent()) {
        return state;
      }
      entry = log.lastReadable(1, entry.get().firstSeq() - 1);
    }
    return Optional.empty();
  }

  /** Reads the whole entry, since a header alone is not authenticated. */
  private static Optional<LogState> verified(EntryLog log, long seq) throws IOException {
    try {
      return Optional.of(log.read(seq).header())
          .filter(RollbackCheck::hasContent)
          .map(EntryHeader::state);
    } catch (UnauthenticatedException e) {
      return Optional.empty(); // A forged entry does not replace a missing one.
    } catch (LodestoneException e) {
      Damage unused = Damage.orRethrow(e);
      return Optional.empty();
    }
  }

  private static boolean hasContent(EntryHeader entry) {
    return entry.kind() == EntryHeader.Kind.BASE || entry.kind() == EntryHeader.Kind.SEGMENT;
  }
}
