package io.lodestone.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The newest revision that several members have in common, so that their data can be compared. The
 * members belong to one cluster or to two. A member that lags gets time to catch up. A member that
 * makes no progress while others are ahead counts as different, even if it is equal up to its own
 * revision. Immutable.
 *
 * @param revision the newest revision that every member has
 * @param reached the newest revision of each member, in the order in which they were named
 * @param apart whether a member makes no progress although another one is ahead
 * @param quiet whether nobody seems to write: no member got a new revision while they were asked
 */
public record CommonRevision(long revision, List<Long> reached, boolean apart, boolean quiet) {
  private static final Duration STANDSTILL = Duration.ofSeconds(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final long PAUSE_MILLIS = 50;

  public CommonRevision {
    reached = List.copyOf(reached);
  }

  /**
   * Requests revisions until all members have the highest revision that any of them returned at
   * first, or the others make no progress, or 10 seconds are over.
   *
   * @param members each returns its newest revision, by a linearizable read
   */
  public static CommonRevision of(List<? extends LongSupplier> members)
      throws InterruptedException {
    List<Long> first = ask(members);
    long target = Collections.max(first);
    List<Long> last = ask(members);
    long begun = System.nanoTime();
    long moved = begun;
    while (Collections.min(last) < target
        && System.nanoTime() - moved < STANDSTILL.toNanos()
        && System.nanoTime() - begun < TIMEOUT.toNanos()) {
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      List<Long> next = ask(members);
      moved = Collections.min(next) > Collections.min(last) ? System.nanoTime() : moved;
      last = next;
    }
    long lowest = Collections.min(last);
    boolean apart = lowest < target && System.nanoTime() - moved >= STANDSTILL.toNanos();
    return new CommonRevision(Math.min(target, lowest), last, apart, first.equals(last));
  }

  private static List<Long> ask(List<? extends LongSupplier> members) {
    List<Long> revisions = new ArrayList<>();
    members.forEach(member -> revisions.add(member.getAsLong()));
    return revisions;
  }
}
