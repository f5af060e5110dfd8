package io.lodestone.migrate.cluster;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.LiveSide;
import java.util.OptionalLong;

/**
 * Works out from their alarms, revisions and histories which of two clusters is live. Changes
 * nothing. A higher revision alone proves nothing, since both may have writes of their own.
 *
 * @param fence only an alarm can be seen
 */
public record LiveSideProbe(Cluster source, Cluster destination, FenceKind fence, History history) {
  /** Compares the past of both clusters. */
  @FunctionalInterface
  public interface History {
    /** Whether both are known to have had the same data at a revision that both have. */
    boolean isShared(long revision) throws InterruptedException;
  }

  /**
   * What the clusters have shown.
   *
   * @param equalAt the revision at which both were found equal. A side without a fence may have
   *     written since, so their current revisions do not tell it.
   */
  public record Result(LiveSide side, OptionalLong equalAt) {
    private Result(LiveSide.Finding finding, String evidence) {
      this(new LiveSide(finding, evidence), OptionalLong.empty());
    }
  }

  private record Seen(boolean fenced, long revision) {
    static Seen of(Cluster cluster) {
      // In this order, the revision of a fenced cluster is its last.
      return new Seen(cluster.alarms().contains(AlarmType.CORRUPT), cluster.revision());
    }

    @Override
    public String toString() {
      return (fenced ? "has a CORRUPT alarm" : "has no alarm") + " at revision " + revision;
    }
  }

  public Result inspect() throws InterruptedException {
    Seen old;
    try {
      old = Seen.of(source);
    } catch (LodestoneException e) {
      return new Result(LiveSide.Finding.UNKNOWN, "the source cannot be asked: " + e.getMessage());
    }
    try {
      return compareWith(old);
    } catch (LodestoneException e) {
      return new Result(
          isOpen(old) ? LiveSide.Finding.NOT_CUT_OVER : LiveSide.Finding.UNKNOWN,
          "the source " + old + ", and the destination cannot be asked: " + e.getMessage());
    }
  }

  private boolean isOpen(Seen old) {
    return fence == FenceKind.ALARM && !old.fenced();
  }

  private Result compareWith(Seen old) throws InterruptedException {
    if (destination.hasPlaceholders()) {
      return new Result(
          old.fenced() ? LiveSide.Finding.CUTOVER_INTERRUPTED : LiveSide.Finding.NOT_CUT_OVER,
          "the source " + old + ", and the destination has never taken a client's write");
    }
    Seen fresh = Seen.of(destination);
    String evidence = "the source " + old + ", and the destination " + fresh;
    if (destination.id().equals(source.id())) {
      return new Result(LiveSide.Finding.UNKNOWN, "both lists of endpoints lead to one cluster");
    }
    if (isOpen(old) && !fresh.fenced() && fresh.revision() <= source.revision()) {
      return new Result(LiveSide.Finding.NOT_CUT_OVER, evidence);
    }
    long common = Math.min(old.revision(), fresh.revision());
    if (!history.isShared(common)) {
      return new Result(
          LiveSide.Finding.UNKNOWN, evidence + "; each may have writes that the other lacks");
    }
    return new Result(
        new LiveSide(find(old, fresh), evidence + "; they were equal at revision " + common),
        OptionalLong.of(common));
  }

  /** The cluster with the higher revision has all of the other's writes. */
  private LiveSide.Finding find(Seen old, Seen fresh) {
    int lead = Long.compare(fresh.revision(), old.revision());
    if (fresh.fenced()) {
      if (lead > 0 || (lead == 0 && old.fenced())) {
        return LiveSide.Finding.ROLLBACK_INTERRUPTED;
      }
      return old.fenced() ? LiveSide.Finding.CUTOVER_INTERRUPTED : LiveSide.Finding.ROLLED_BACK;
    }
    if (lead > 0 || (lead == 0 && old.fenced())) {
      return isOpen(old) ? LiveSide.Finding.UNKNOWN : LiveSide.Finding.CUT_OVER;
    }
    if (old.fenced()) {
      return LiveSide.Finding.CUTOVER_INTERRUPTED;
    }
    return lead < 0 ? LiveSide.Finding.NOT_CUT_OVER : LiveSide.Finding.UNKNOWN;
  }
}
