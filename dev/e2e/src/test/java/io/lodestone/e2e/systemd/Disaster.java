package io.lodestone.e2e.systemd;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * A cluster's history, its loss, and the way back. Any nine seeds in a row have every pair of a
 * loss and a way back.
 *
 * @param goodEvents how many events of the history precede the point that is restored
 */
@NullMarked
record Disaster(
    long seed,
    List<Event> history,
    int goodEvents,
    boolean slowBucket,
    Loss loss,
    WayBack wayBack) {
  enum Event {
    /** Clients write more than the quota, and compact. */
    CHURN,
    LOCK_HANDOVER,
    NEW_USER,
    NEW_ROOT_PASSWORD
  }

  enum Loss {
    /** All members lose their data. */
    ALL_DATA,

    /** Two of three members lose their data. */
    QUORUM,

    /** The cluster is healthy, and must go back to an earlier point. */
    MISTAKE
  }

  enum WayBack {
    RECOVER,

    /** One {@code restore} writes all data directories. */
    RESTORE_ALL,

    /** Each machine runs {@code restore} for its own member. */
    RESTORE_EACH
  }

  static Disaster draw(long seed) {
    // The first numbers of Random hardly differ between neighbouring seeds.
    Random random = new Random(new SplittableRandom(seed).nextLong());
    List<Event> history = new ArrayList<>(List.of(Event.values()));
    history.add(Event.values()[random.nextInt(Event.values().length)]);
    Collections.shuffle(history, random);
    Loss loss = Loss.values()[Math.floorMod(seed, 3)];
    return new Disaster(
        seed,
        List.copyOf(history),
        loss == Loss.MISTAKE ? random.nextInt(3) : history.size(),
        random.nextBoolean(),
        loss,
        WayBack.values()[Math.floorMod(seed + Math.floorDiv(seed, 3), 3)]);
  }

  boolean replacesRunningCluster() {
    return loss == Loss.MISTAKE && wayBack == WayBack.RECOVER;
  }

  List<Event> eventsBeforePoint() {
    return history.subList(0, goodEvents);
  }

  List<Event> eventsAfterPoint() {
    return history.subList(goodEvents, history.size());
  }
}
