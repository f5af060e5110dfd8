package io.lodestone.repository.lineage;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lineage.Succession.Position;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/**
 * A lineage as far as it was backed up at some time. Immutable.
 *
 * @param end its last revision then, and the last time recorded up to then
 */
@NullMarked
record LineageView(LineageOutline outline, Position end) {
  static LineageView whole(LineageOutline outline) {
    return new LineageView(outline, outline.end());
  }

  static LineageView at(LineageOutline outline, Instant time) throws IOException {
    return new LineageView(outline, outline.endAt(time));
  }

  Lineage lineage() {
    return outline.lineage();
  }

  long revision() {
    return end.revision();
  }

  /** Whether its backup of that time has expired, so that its revision then is not known. */
  boolean hasExpired() {
    return end.revision() == outline.start().revision()
        && end.at().isBefore(outline.start().at())
        && !end.equals(outline.end());
  }

  Instant endedAt() {
    return end.at();
  }
}
