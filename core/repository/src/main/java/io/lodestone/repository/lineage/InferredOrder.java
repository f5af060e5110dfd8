package io.lodestone.repository.lineage;

import io.lodestone.repository.chain.WriterStatus;
import io.lodestone.repository.notes.LineageOrigin.Relation;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * Infers which of two related clusters has replaced the other, where nothing has recorded that: in
 * backups of earlier releases, and after changes that were made without Lodestone. Stateless.
 */
@NullMarked
final class InferredOrder {
  private InferredOrder() {}

  /** Whether {@code one} began after {@code other} had ended, and is no mere copy. */
  static boolean beganAfter(LineageView one, LineageView other) {
    return !one.outline().hasRelation(Relation.COPY)
        && !other.endedAt().isAfter(one.outline().beganAt());
  }

  /**
   * Whether {@code other} has lost the data of {@code one}, whose log paused for the whole life of
   * {@code other} and then resumed. That happens when the data are restored under their old id.
   */
  static boolean resumedAfterLoss(LineageView one, LineageView other) throws IOException {
    return other.outline().hasLost(one.lineage())
        && one.endedAt().isAfter(other.endedAt())
        && !one.outline().endAt(other.endedAt()).at().isAfter(other.outline().beganAt());
  }

  /**
   * Whether the two are the sides of a migration, of which one is fenced, and {@code one} is the
   * side to read. Up to the cutover, that is the side that is ahead.
   */
  static boolean isOpenSide(LineageView one, LineageView other) {
    return (isOpenSide(one.outline(), other.outline()) && one.revision() >= other.revision())
        || (isOpenSide(other.outline(), one.outline()) && one.revision() > other.revision());
  }

  private static boolean isOpenSide(LineageOutline one, LineageOutline other) {
    return other.fenced() && !one.fenced() && one.lastRevision() >= other.lastRevision();
  }

  /**
   * Whether {@code one} has the whole history of {@code other}, and has added to it only after that
   * backup had ended. Reads a few entries of both.
   */
  static boolean continues(LineageView one, LineageView other) throws IOException {
    return one.revision() > other.revision()
        && one.outline().endAt(other.endedAt()).revision() <= other.revision()
        && hasEnded(other)
        && SharedHistory.hasLastChange(
            one.outline().index(), other.outline().index(), other.revision());
  }

  /** The backup of a running source is at times behind that of its mirror. */
  private static boolean hasEnded(LineageView view) throws IOException {
    return !view.end().equals(view.outline().end())
        || view.outline().index().log().writer().filter(WriterStatus::released).isPresent();
  }
}
