package io.lodestone.backup;

import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.divergence.PendingScan;
import io.lodestone.repository.notes.OptionalWrites;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the repository's {@link PendingScan} up to date. A failed write is logged, since it must
 * not stop a scan or a backup. Thread-safe; the monitor orders the writes.
 */
@NullMarked
final class ScanRecorder {
  private static final Logger LOG = LoggerFactory.getLogger(ScanRecorder.class);

  private final Clock clock;
  private MemberChecks checks;
  private Optional<PendingScan> pending;

  ScanRecorder(MemberChecks checks, Optional<PendingScan> stored, Clock clock) {
    this.checks = checks;
    this.pending = stored;
    this.clock = clock;
  }

  synchronized void begin(Duration timeLimit) {
    if (!hasDeadline()) {
      store(pendingOrNew().dueBy(clock.instant().plus(timeLimit)));
    }
  }

  /** Records an attempt that has failed. A scan keeps its deadline. */
  synchronized void fail(String reason) {
    if (hasDeadline()) {
      store(pendingOrNew().failed(reason));
    } else {
      endIncomplete(reason);
    }
  }

  /** Records an attempt that has left members out. */
  synchronized void endIncomplete(String reason) {
    store(pendingOrNew().failed(reason).incompleteAt(clock.instant()));
  }

  synchronized void abandon() {
    pending.map(PendingScan::abandoned).ifPresent(this::store);
  }

  /** The scan stays pending if the write fails, so the next comparison repeats it. */
  synchronized void clear() {
    if (pending.isPresent()) {
      OptionalWrites.tryWrite(
          "the end of the members' scan",
          LOG::warn,
          () -> {
            checks.setPendingScan(Optional.empty());
            pending = Optional.empty();
          });
    }
  }

  /** Continues in the cluster's next timeline. */
  synchronized void moveTo(MemberChecks next) {
    Optional<PendingScan> moved = pending;
    clear();
    checks = next;
    moved.ifPresent(this::store);
  }

  /** Whether a scan lacks a result, and its deadline has not passed. */
  synchronized boolean canStillFinish() {
    return pending.flatMap(PendingScan::deadline).filter(clock.instant()::isBefore).isPresent();
  }

  synchronized boolean hasDeadline() {
    return pending.flatMap(PendingScan::deadline).isPresent();
  }

  private PendingScan pendingOrNew() {
    return pending.orElseGet(
        () -> new PendingScan(clock.instant(), Optional.empty(), Optional.empty()));
  }

  private void store(PendingScan scan) {
    pending = Optional.of(scan);
    OptionalWrites.tryWrite("the members' scan", LOG::warn, () -> checks.setPendingScan(pending));
  }
}
