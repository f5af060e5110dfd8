package io.lodestone.migrate;

import io.lodestone.api.Remedy;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What the two clusters of a migration show about it, without its journal. Immutable.
 *
 * @param evidence what was seen, in words
 */
@NullMarked
public record LiveSide(Finding finding, String evidence) {
  /** How far the migration has come. */
  public enum Finding {
    /** The source takes writes, and nothing shows that a cutover has begun. */
    NOT_CUT_OVER,
    /** The source is fenced, and has all writes. */
    CUTOVER_INTERRUPTED,
    /** The destination has taken over. */
    CUT_OVER,
    /** The destination is fenced, and has all writes. */
    ROLLBACK_INTERRUPTED,
    /** The destination is fenced, and the source has taken over again. */
    ROLLED_BACK,
    UNKNOWN
  }

  /** The finding and its evidence, in one sentence. */
  public String summary() {
    String conclusion =
        switch (finding) {
          case NOT_CUT_OVER -> "no cutover has happened, so the source is live";
          case CUTOVER_INTERRUPTED ->
              "a cutover was interrupted, and only the source has all writes";
          case CUT_OVER -> "the destination has taken over, and is live";
          case ROLLBACK_INTERRUPTED ->
              "a rollback was interrupted, and the destination has all writes";
          case ROLLED_BACK -> "the migration was rolled back, so the source is live";
          case UNKNOWN -> "it is unknown which side is live";
        };
    return conclusion + ": " + evidence;
  }

  /** What to do next. It never gives up the only current copy. */
  public String hint() {
    return switch (finding) {
      case NOT_CUT_OVER -> "to migrate, start over with a new destination";
      case CUTOVER_INTERRUPTED ->
          "abort the migration, which fences the destination and reopens the source";
      case CUT_OVER, ROLLBACK_INTERRUPTED ->
          "keep the destination's data, and do not disarm the source's alarm; resume, finish or roll back the migration, which writes a new journal";
      case ROLLED_BACK ->
          "finish the migration, which releases the source's leases; then stop the destination";
      case UNKNOWN ->
          "keep the data of both sides, and disarm no alarm until you know which side the clients have written to; start all members, and ask again";
    };
  }

  /** What the hint advises. */
  public List<Remedy> remedies() {
    return switch (finding) {
      case NOT_CUT_OVER, UNKNOWN -> List.of();
      case CUTOVER_INTERRUPTED -> List.of(MigrationRemedy.ABORT);
      case CUT_OVER, ROLLBACK_INTERRUPTED -> List.of(MigrationRemedy.RUN);
      case ROLLED_BACK -> List.of(MigrationRemedy.FINISH);
    };
  }
}
