package io.lodestone.repository.divergence;

import com.google.common.base.Ascii;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A comparison of the members that has no complete result. It is stored with its deadline, so that
 * a reader can tell a dead scan from a running one. Immutable.
 *
 * @param deadline empty while no scan runs, and the failures so far may be temporary
 * @param failure why the last attempt failed; empty if none has reported a failure
 */
@NullMarked
public record PendingScan(Instant since, Optional<Instant> deadline, Optional<String> failure) {
  private static final int MAX_FAILURE_CHARS = 500;

  /** Outlasts a reboot. At the default interval, the third failure in a row exceeds it. */
  private static final Duration TOLERATED_FAILURES = Duration.ofMinutes(90);

  public PendingScan {
    Objects.requireNonNull(since);
    Objects.requireNonNull(deadline);
  }

  public boolean isOverdue(Instant now) {
    return deadline.filter(time -> !now.isBefore(time)).isPresent();
  }

  /** Keeps the deadline, since another attempt may meet it. */
  public PendingScan failed(String reason) {
    return new PendingScan(
        since, deadline, Optional.of(Ascii.truncate(reason, MAX_FAILURE_CHARS, "...")));
  }

  /**
   * An attempt has ended without comparing all members. Only a later attempt can make this overdue,
   * so a single failure never does, however rarely backups run.
   */
  public PendingScan incompleteAt(Instant now) {
    return new PendingScan(
        since, Optional.of(since.plus(TOLERATED_FAILURES)).filter(now::isAfter), failure);
  }

  /** Keeps an earlier deadline, so that a backup that dies in each scan is noticed too. */
  public PendingScan dueBy(Instant time) {
    return new PendingScan(since, Optional.of(deadline.orElse(time)), failure);
  }

  /** No further attempt follows, so a scan that has a deadline is overdue at once. */
  public PendingScan abandoned() {
    return new PendingScan(since, deadline.map(any -> since), failure);
  }
}
