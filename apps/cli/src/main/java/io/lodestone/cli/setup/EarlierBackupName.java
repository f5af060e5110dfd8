package io.lodestone.cli.setup;

import io.lodestone.repository.lineage.Succession;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Names an ended lineage for people, by the operation that ended it. */
@NullMarked
final class EarlierBackupName {
  private static final String UNKNOWN_CAUSE = "earlier backup";

  private EarlierBackupName() {}

  /** For example {@code backup before the recovery of 3 March, 10:00 UTC}. */
  static String of(Optional<Succession> endedBy, Instant now) {
    return endedBy.map(end -> of(end.cause(), date(end.at(), now))).orElse(UNKNOWN_CAUSE);
  }

  private static String of(Succession.Cause cause, String date) {
    return switch (cause) {
      case RECOVERY -> "backup before the recovery of " + date;
      case UNDO -> "backup before the undo of " + date;
      case PROMOTION -> "backup before the promotion of " + date;
      case CUTOVER -> "backup before the migration of " + date;
      case ROLLBACK -> "backup before the rollback of " + date;
      case RESTORE -> "backup before the restore of " + date;
      // These record when a change was noticed, not what it was or when it happened.
      case OBSERVATION, CHOICE -> UNKNOWN_CAUSE;
    };
  }

  private static String date(Instant time, Instant now) {
    ZonedDateTime utc = time.atZone(ZoneOffset.UTC);
    String day = utc.getYear() == now.atZone(ZoneOffset.UTC).getYear() ? "d MMMM" : "d MMMM uuuu";
    return DateTimeFormatter.ofPattern(day + ", HH:mm 'UTC'", Locale.US).format(utc);
  }
}
