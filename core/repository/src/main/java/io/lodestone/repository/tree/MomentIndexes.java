package io.lodestone.repository.tree;

import com.google.common.base.Throwables;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.contents.BackupState;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the indexes of the moments that were listed last, of any number of backups. One index
 * serves all levels of a moment and of those around it. Its pass runs in the background, and pauses
 * when nobody waits for it. Thread-safe.
 */
public final class MomentIndexes implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MomentIndexes.class);
  private static final int MOST_INDEXES = 4;

  /** A reader that waits asks again within this time. If it has not, its pass pauses. */
  private static final Duration ABANDONED = Duration.ofSeconds(3);

  private final Path spoolDirectory;

  @GuardedBy("this")
  private final List<Use> uses = new ArrayList<>();

  /**
   * The backup of one lineage.
   *
   * @param name tells its repository from the others
   * @param repository is asked only if no index has the answer
   * @param clock times its passes
   */
  public record Backup(String name, RepositoryAccess repository, Lineage lineage, Clock clock) {}

  /** Provides a repository that stays open. */
  @FunctionalInterface
  public interface RepositoryAccess {
    Repository get() throws IOException;
  }

  /** An index, and when it was last asked for. Guarded by the outer object. */
  private static final class Use {
    final String name;
    final Lineage lineage;
    final MomentIndex index;
    Instant askedAt;

    Use(Backup backup, MomentIndex index) {
      this.name = backup.name();
      this.lineage = backup.lineage();
      this.index = index;
      this.askedAt = backup.clock().instant();
    }
  }

  public MomentIndexes(Path spoolDirectory) {
    this.spoolDirectory = spoolDirectory;
  }

  /**
   * Returns the page of {@code size} entries below {@code prefix} that begins at {@code from}, or
   * the progress towards it.
   *
   * @param passes runs the pass, if one is needed
   * @param patience how long to wait for the pass; less than three seconds
   */
  public IndexedLevel level(
      Backup backup,
      long revision,
      ByteString prefix,
      ByteString from,
      int size,
      Executor passes,
      Duration patience)
      throws IOException, InterruptedException {
    Optional<Use> ready = find(backup, index -> index.has(revision, prefix));
    if (ready.isPresent()) {
      return list(ready.get(), revision, prefix, from, size);
    }
    BackupState state = contents(backup).at(revision);
    Use use = use(backup, state, prefix);
    await(use, use.index.extendTo(state, ABANDONED, passes), patience);
    return list(use, revision, prefix, from, size);
  }

  private IndexedLevel list(Use use, long revision, ByteString prefix, ByteString from, int size)
      throws IOException {
    try {
      return use.index.level(revision, prefix, from, size);
    } catch (IOException e) {
      forget(use);
      throw e;
    }
  }

  /**
   * Returns the first {@code size} keys of a range below {@code prefix}, at any depth. Empty unless
   * {@link #level} has indexed that revision and prefix.
   */
  public Optional<List<IndexedKey>> keys(
      Backup backup, long revision, ByteString prefix, KeyRange range, int size)
      throws IOException {
    Optional<Use> ready = find(backup, index -> index.has(revision, prefix));
    return ready.isPresent()
        ? ready.get().index.keys(revision, prefix, range, size)
        : Optional.empty();
  }

  /** Indexes the newest moments on the calling thread, and pauses after {@code longest}. */
  public void indexNewest(Backup backup, ByteString prefix, Duration longest)
      throws IOException, InterruptedException {
    BackupState newest = contents(backup).newest();
    Use use = use(backup, newest, prefix);
    await(use, use.index.extendTo(newest, longest, Runnable::run), Duration.ZERO);
  }

  private BackupContents contents(Backup backup) throws IOException {
    return new BackupContents(backup.repository().get(), backup.lineage(), spoolDirectory);
  }

  private synchronized Optional<Use> find(Backup backup, Predicate<MomentIndex> fits) {
    Optional<Use> found =
        uses.stream()
            .filter(use -> use.name.equals(backup.name()) && use.lineage.equals(backup.lineage()))
            .filter(use -> fits.test(use.index))
            .findFirst();
    found.ifPresent(use -> use.askedAt = backup.clock().instant());
    return found;
  }

  /** An index that can reach a state, or else a new one. */
  private Use use(Backup backup, BackupState state, ByteString prefix) {
    Use use;
    List<Use> surplus;
    synchronized (this) {
      use =
          find(backup, index -> index.canReach(state, prefix))
              .orElseGet(() -> add(backup, state, prefix));
      surplus = removeSurplus(backup.clock().instant());
    }
    surplus.forEach(old -> old.index.close());
    return use;
  }

  @GuardedBy("this")
  private Use add(Backup backup, BackupState state, ByteString prefix) {
    Use use = new Use(backup, new MomentIndex(state, prefix, spoolDirectory, backup.clock()));
    uses.add(use);
    return use;
  }

  /** Takes out the oldest indexes beyond the limit, except those that somebody waits for. */
  @GuardedBy("this")
  private List<Use> removeSurplus(Instant now) {
    uses.sort(Comparator.<Use, Instant>comparing(use -> use.askedAt).reversed());
    List<Use> surplus =
        uses.stream()
            .skip(MOST_INDEXES)
            .filter(use -> use.askedAt.plus(ABANDONED).isBefore(now))
            .toList();
    uses.removeAll(surplus);
    return surplus;
  }

  /** Throws what the pass has thrown. */
  private void await(Use use, Future<?> pass, Duration patience)
      throws IOException, InterruptedException {
    try {
      pass.get(patience.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | CancellationException e) {
      LOG.atTrace().log("the reader gets the progress instead");
    } catch (ExecutionException e) {
      forget(use);
      Throwable cause = Objects.requireNonNull(e.getCause());
      Throwables.throwIfUnchecked(cause);
      throw (IOException) cause;
    }
  }

  /** Drops an index that has failed, so that the next request tries again. */
  private void forget(Use failed) {
    synchronized (this) {
      uses.remove(failed);
    }
    failed.index.close();
  }

  @Override
  public synchronized void close() {

    uses.forEach(use -> use.index.close());
    uses.clear();
  }
}
