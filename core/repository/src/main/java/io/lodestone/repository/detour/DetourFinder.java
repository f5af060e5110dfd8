package io.lodestone.repository.detour;

import com.google.common.collect.Lists;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.notes.DamageListener;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.point.DamageErrors;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds another way to a revision whose usual base or log is damaged. It tries the bases up to that
 * revision from the newest to the oldest, each with the log after it. Then it tries later bases
 * that still have the revision in their history. At last it tries the timelines before and after
 * this one, if they were begun only because of damage. It reads every object of the way that it
 * returns. Used once.
 */
final class DetourFinder {

  private final RecoveryPointIndex index;
  private final DamageListener listener;
  private final Set<Damage> damage = new LinkedHashSet<>();

  /** The walk that came nearest to the revision. */
  private Optional<LogWalk> nearest = Optional.empty();

  DetourFinder(EntryLog log, DamageListener listener) throws IOException {
    this.index = RecoveryPointIndex.read(log);
    this.listener = listener;
  }

  /**
   * An index whose only range leads to {@code revision}. If there is no such way, fails with the
   * newest revision before it that can be restored.
   */
  RecoveryPointIndex find(long revision) throws IOException {
    Optional<RecoveryPointIndex> route = forwardTo(revision);
    route = route.isPresent() ? route : fromLaterBase(revision);
    route = route.isPresent() ? route : fromOtherTimeline(revision);
    if (route.isEmpty()) {
      throw failure("revision " + revision, "the newest revision before it", revision);
    }
    return route.get();
  }

  /** The error for the newest state of a log whose end is damaged, so that nobody knows it. */
  LodestoneException newestIsLost() throws IOException {
    Optional<RecoveryPointIndex> unused = forwardTo(Long.MAX_VALUE);
    if (nearest.isEmpty()) {
      unused = fromOtherTimeline(Long.MAX_VALUE);
    }
    return failure("the newest state", "the newest revision", Long.MAX_VALUE);
  }

  private Optional<RecoveryPointIndex> forwardTo(long revision) throws IOException {
    for (RecoverableRange range : Lists.reverse(index.recoverable())) {
      if (range.base().state().revision() > revision) {
        continue;
      }
      LogWalk walk = new LogWalk(index, range.base(), damage);
      if (walk.readBase()) {
        // An older base would lead into the same log.
        walk.advanceTo(revision);
        nearest = Optional.of(walk);
        return walk.reached().revision() >= revision
            ? Optional.of(take(walk, range.base(), revision))
            : Optional.empty();
      }
    }
    return Optional.empty();
  }

  private Optional<RecoveryPointIndex> fromLaterBase(long revision) throws IOException {
    for (RecoverableRange range : index.recoverable()) {
      if (range.firstRevision() <= revision && revision < range.base().state().revision()) {
        LogWalk walk = new LogWalk(index, range.base(), damage);
        if (walk.readBase()) {
          walk.caveats().add("leases, users and roles come from that later base");
          return Optional.of(take(walk, range.base(), revision));
        }
      }
    }
    return Optional.empty();
  }

  private Optional<RecoveryPointIndex> fromOtherTimeline(long revision) throws IOException {
    damage.addAll(index.damage());
    Lineage lineage = index.log().lineage();
    for (EntryLog log :
        damage.isEmpty() ? List.<EntryLog>of() : new Origins(index.log()).sameHistory(lineage)) {
      DetourFinder other = new DetourFinder(log, listener);
      Optional<RecoveryPointIndex> route = other.forwardTo(revision);
      route = route.isPresent() ? route : other.fromLaterBase(revision);
      if (route.isPresent()) {
        listener.found(
            index.log(),
            List.copyOf(damage),
            "revision "
                + revision
                + " is read from lineage "
                + log.lineage()
                + " instead. Its keys are exact; leases, users and roles may be from a later time");
        return route;
      }
      nearest = nearest.or(() -> other.nearest);
    }
    return Optional.empty();
  }

  private RecoveryPointIndex take(LogWalk walk, EntryHeader base, long revision)
      throws IOException {
    // Without damage, the entries were only merged or copied while they were read.
    if (!damage.isEmpty()) {
      listener.found(
          index.log(),
          List.copyOf(damage),
          "revision "
              + revision
              + " is read from the base at revision "
              + base.state().revision()
              + " and the intact objects instead. Its keys are exact"
              + walk.caveats().stream().map(caveat -> "; " + caveat).collect(Collectors.joining()));
    }
    return walk.route(base);
  }

  private LodestoneException failure(String wanted, String best, long revision) throws IOException {
    damage.addAll(index.damage());
    if (damage.isEmpty()) {
      return index.notCaptured("revision " + revision);
    }
    listener.recordNew(index.log(), List.copyOf(damage));
    // The older way may end at a gap or at expired entries, so that its obstacle is no damage.
    Damage cause =
        nearest
            .flatMap(LogWalk::obstacle)
            .filter(damage::contains)
            .orElse(damage.iterator().next());
    String message =
        wanted + " of lineage " + index.log().lineage() + " cannot be restored: " + cause.message();
    if (nearest.isEmpty()) {
      return DamageErrors.nothingIntact(message);
    }
    LogWalk walk = nearest.get();
    long reached = walk.reached().revision();
    return new CorruptDataException(
            message,
            best + " that can be restored is " + reached + ", as of " + walk.reached().at())
        .remediedBy(DamageErrors.restoreOf(walk.log(), reached));
  }
}
