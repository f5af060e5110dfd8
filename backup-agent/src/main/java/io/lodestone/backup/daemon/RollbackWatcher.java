package io.lodestone.backup.daemon;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.state.SeenEntries;
import io.lodestone.repository.state.SeenEntry;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupRollback;
import io.lodestone.repository.verdict.RollbackCheck;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this machine's {@link SeenEntry} of one cluster current, and reports a rollback. The agent
 * that writes remembers its own entries, which costs no request. One that waits for its turn reads
 * the log's end every minute. No failure here stops the backup. Thread-safe.
 */
@NullMarked
final class RollbackWatcher implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RollbackWatcher.class);

  /** Each save is synced, often on etcd's disk. */
  private static final Duration SAVE_INTERVAL = Duration.ofSeconds(5);

  private static final Duration LOOK_INTERVAL = Duration.ofMinutes(1);

  private final ClusterSettings plan;
  private final Optional<SeenEntries> memory;
  private final RepositoryOpener opener;
  private final Consumer<String> notices;
  private final Clock clock;

  /** Has two threads, so that a bucket that hangs does not delay a save. */
  private final ScheduledExecutorService timer;

  private final AtomicReference<Optional<SeenEntry>> unsaved =
      new AtomicReference<>(Optional.empty());
  private final AtomicReference<Optional<BackupRollback>> reported =
      new AtomicReference<>(Optional.empty());
  private final AtomicBoolean hasNewBase = new AtomicBoolean();

  /** The history that another agent writes, while this one waits. */
  private volatile OptionalLong awaited = OptionalLong.empty();

  private final Object saving = new Object();

  @GuardedBy("saving")
  private boolean saveFails;

  /**
   * @param memory empty if the agent has no lasting folder; then this does nothing
   */
  RollbackWatcher(
      ClusterSettings plan,
      Optional<SeenEntries> memory,
      RepositoryOpener opener,
      Consumer<String> notices,
      Clock clock) {
    this.plan = plan;
    this.memory = memory;
    this.opener = opener;
    this.notices = notices;
    this.clock = clock;
    this.timer =
        Executors.newScheduledThreadPool(2, Threads.daemons("agent-" + plan.name() + "-rollback"));
  }

  void start() {
    if (memory.isPresent()) {
      PeriodicTasks.withFixedDelay(timer, SAVE_INTERVAL, this::saveOwn);
      PeriodicTasks.withFixedDelay(timer, LOOK_INTERVAL, this::lookIfWaiting);
    }
  }

  /** Call it before this agent writes, since its entries would hide a rollback. */
  void check(Repository repository) {
    try {
      saveOwn();
      boolean unused = isIntact(repository);
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      warnOfFailedLook(e);
    }
  }

  /** Reports that another agent writes this history, as in {@link Lineage#clusterId}. */
  void waiting(long history) {
    if (awaited.isEmpty() && memory.isPresent()) {
      awaited = OptionalLong.of(history);
      timer.execute(this::lookIfWaiting);
    }
  }

  /** Reports that this agent no longer waits. */
  void stoppedWaiting() {
    awaited = OptionalLong.empty();
  }

  /** Reports that this agent has stored an entry. Does not block. */
  void stored(Repository repository, Lineage lineage, long revision, Instant at) {
    unsaved.set(Optional.of(entry(repository, lineage, revision, at)));
  }

  /** Reports that this agent has stored a base, which is the cluster's state whatever was seen. */
  void storedBase() {
    hasNewBase.set(true);
  }

  private SeenEntry entry(Repository repository, Lineage lineage, long revision, Instant at) {
    return new SeenEntry(
        repository.location(),
        plan.name(),
        lineage,
        revision,
        at,
        repository.cipher().requiresAuthentication());
  }

  private void saveOwn() {
    synchronized (saving) {
      boolean afterBase = hasNewBase.get();
      Optional<SeenEntry> own = unsaved.getAndSet(Optional.empty());
      if (own.isEmpty() || memory.isEmpty()) {
        return;
      }
      try {
        SeenEntry entry = own.get();
        // After a rollback, the log is behind the seen entry until it has caught up.
        boolean behind =
            remembered(entry.repository())
                .filter(seen -> seen.lineage().equals(entry.lineage()))
                .filter(seen -> !seen.isReachedBy(entry.revision(), entry.at()))
                .isPresent();
        if (afterBase || !behind) {
          memory.get().save(entry);
          hasNewBase.compareAndSet(afterBase, false);
        }
        saveFails = false;
      } catch (IOException | UncheckedIOException | LodestoneException e) {
        if (!saveFails) {
          LOG.atWarn()
              .addKeyValue("cluster", plan.name())
              .addKeyValue("reason", FailureText.of(e))
              .log("cannot remember the newest entry, so a rollback may go unnoticed");
        }
        saveFails = true;
      }
    }
  }

  private void lookIfWaiting() {
    OptionalLong history = awaited;
    if (history.isEmpty()) {
      return;
    }
    try (ObjectStore store = opener.open()) {
      Repository repository = Repository.open(store, plan.repository().cipher());
      Optional<Lineage> lineage = repository.newest(history.getAsLong());
      // The end is read first. It could otherwise be that of a rollback just after the check.
      Optional<LogState> end =
          lineage.isPresent() ? checkOf(repository).end(lineage.get()) : Optional.empty();
      if (isIntact(repository) && end.isPresent()) {
        synchronized (saving) {
          if (awaited.isPresent()) {
            memory
                .orElseThrow()
                .save(
                    entry(repository, lineage.orElseThrow(), end.get().revision(), end.get().at()));
          }
        }
      }
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      warnOfFailedLook(e);
    }
  }

  /** Notifies once of each missing entry. */
  private boolean isIntact(Repository repository) throws IOException {
    Optional<SeenEntry> seen = remembered(repository.location());
    Optional<BackupRollback> found =
        seen.isPresent() ? checkOf(repository).find(seen.get()) : Optional.empty();
    if (!reported.getAndSet(found).equals(found) && found.isPresent()) {
      String text = found.get().text() + "; " + found.get().hint() + ": lodestone backup accept";
      LOG.atError()
          .addKeyValue("cluster", plan.name())
          .addKeyValue("reason", text)
          .log("the backup lacks an entry that was stored");
      notices.accept(text);
    }
    return found.isEmpty();
  }

  private Optional<SeenEntry> remembered(String repository) throws IOException {
    return memory.isPresent()
        ? memory.get().find(repository, Optional.of(plan.name()))
        : Optional.empty();
  }

  private RollbackCheck checkOf(Repository repository) {
    return new RollbackCheck(
        repository.forCluster(
            Optional.of(
                ConfiguredCluster.here(Optional.of(plan.name()), plan.source().endpoints()))),
        clock);
  }

  private void warnOfFailedLook(Exception failure) {
    if (!timer.isShutdown()) {
      LOG.atWarn()
          .addKeyValue("cluster", plan.name())
          .addKeyValue("reason", FailureText.of(failure))
          .log("cannot check the backup for a rollback");
    }
  }

  /** Saves the last entry that this agent has stored. */
  @Override
  public void close() {
    saveOwn();
    timer.shutdownNow();
  }
}
