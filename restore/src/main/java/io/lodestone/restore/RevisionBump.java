package io.lodestone.restore;

import com.google.common.base.Preconditions;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * The number of revisions that a restored cluster skips. Clients may have seen revisions that are
 * newer than the restored one. If the cluster skips those, clients never see revisions go back.
 * Everything below the new revision counts as compacted. Immutable.
 */
@NullMarked
public final class RevisionBump {
  public static final RevisionBump NONE = new RevisionBump(OptionalLong.of(0), true);

  /**
   * Starts a million above every revision that the repository knows of related clusters. With any
   * other source, starts a million above the restored revision.
   */
  public static final RevisionBump AUTO = new RevisionBump(OptionalLong.empty(), false);

  /** More revisions than a cluster makes in the seconds that an agent lags behind. */
  private static final long MARGIN = 1_000_000;

  private final OptionalLong fixed;

  private final boolean exact;

  private RevisionBump(OptionalLong fixed, boolean exact) {
    this.exact = exact;
    this.fixed = fixed;
  }

  /** Skips this number of revisions, which is at least 0. */
  public static RevisionBump of(long revisions) {
    Preconditions.checkArgument(revisions >= 0, "a revision bump of %s is negative", revisions);
    return new RevisionBump(OptionalLong.of(revisions), true);
  }

  /**
   * Skips this number of revisions. If the new cluster would then reuse revisions that are in the
   * repository, the number counts from the highest of those. 0 skips none.
   */
  public static RevisionBump atLeast(long revisions) {
    return new RevisionBump(of(revisions).fixed, revisions == 0);
  }

  /** Returns whether the number is independent of what a repository knows. */
  boolean isExact() {
    return exact;
  }

  public boolean isAuto() {
    return fixed.isEmpty();
  }

  /**
   * Returns the number of revisions to skip.
   *
   * @param leftOutRevisions how many the source has after the restored one
   */
  public long revisions(long leftOutRevisions) {
    return fixed.orElseGet(() -> Math.addExact(leftOutRevisions, MARGIN));
  }
}
