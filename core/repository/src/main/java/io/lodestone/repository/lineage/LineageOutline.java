package io.lodestone.repository.lineage;

import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.detour.RestorePlanner;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.lineage.Succession.Position;
import io.lodestone.repository.lookup.LiveRows;
import io.lodestone.repository.lookup.LiveRows.TombstoneAtCompact;
import io.lodestone.repository.lookup.SelectedRows.Query;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.LineageOrigin.Loss;
import io.lodestone.repository.notes.LineageOrigin.Relation;
import io.lodestone.repository.notes.LineageOwner;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.point.RestorePlan;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What is needed of one lineage to choose between several. Immutable.
 *
 * @param losses the data that its cluster has lost, unless a person has accepted that
 * @param fenced whether its cluster refused writes when an agent last looked
 */
public record LineageOutline(
    Lineage lineage,
    RecoveryPointIndex index,
    Optional<LineageOrigin> origin,
    List<Loss> losses,
    boolean fenced) {

  /** Keys are counted for a message only if that takes no more than this. */
  private static final long MOST_COUNTED_BYTES = 64 << 20;

  private static final long MOST_COUNTED_OBJECTS = 1_000;

  public LineageOutline {
    losses = List.copyOf(losses);
  }

  public static LineageOutline read(Origins origins, Lineage lineage) throws IOException {
    EntryLog log = origins.log(lineage);
    Optional<LineageOrigin> origin = origins.of(lineage);
    return new LineageOutline(
        lineage,
        RecoveryPointIndex.read(log),
        origin,
        origin.isPresent() ? origins.openLosses(origin.get()) : List.of(),
        new CheckResults(log).audit().filter(CheckResults.Audit::sourceFenced).isPresent());
  }

  /** False while the first base is being taken. A lineage that is all damaged has begun. */
  public boolean hasBegun() {
    return index.newest().isPresent() || !index.damage().isEmpty();
  }

  Instant beganAt() {
    return origin
        .map(LineageOrigin::beganAt)
        .or(() -> index.recoverable().stream().findFirst().map(range -> range.base().state().at()))
        .orElse(Instant.MIN);
  }

  /** Its newest point; revision 0 if it has none. */
  public Position end() {
    return position(index.newest().map(RecoverableRange::end).orElse(LogState.NOWHERE));
  }

  /** Its oldest point. */
  public Position start() {
    return position(
        index.recoverable().stream()
            .findFirst()
            .map(range -> range.base().state())
            .orElse(LogState.NOWHERE));
  }

  /** The last point that is recorded up to a time. Damage hides the log after the nearest base. */
  Position endAt(Instant time) throws IOException {
    Optional<RecoverableRange> range =
        index.recoverable().stream()
            .filter(one -> !one.base().state().at().isAfter(time))
            .reduce((earlier, later) -> later);
    if (range.isEmpty()) {
      // If it had begun, that part has expired. The oldest point that is left stands in for it.
      return beganAt().isAfter(time)
          ? position(LogState.NOWHERE)
          : new Position(lineage.toString(), start().revision(), time);
    }
    if (!range.get().end().at().isAfter(time)) {
      return position(range.get().end());
    }
    try {
      Complete mark = index.lastMarkWithin(range.get(), time);
      return new Position(lineage.toString(), mark.revision(), mark.at());
    } catch (LodestoneException e) {
      SharedHistory.requireReachable(e);
      return position(range.get().base().state());
    }
  }

  private Position position(LogState state) {
    return new Position(lineage.toString(), state.revision(), state.at());
  }

  public long lastRevision() {
    return end().revision();
  }

  /** Whether this lineage began after {@code other} had ended, and is no mere copy. */
  public boolean beganAfter(LineageOutline other) {
    return InferredOrder.beganAfter(LineageView.whole(this), LineageView.whole(other));
  }

  /** Whether nothing was ever written to its cluster. */
  public boolean isUnused() {
    return index.damage().isEmpty() && lastRevision() <= 1;
  }

  public boolean has(long revision) {
    return index.findCovering(revision).isPresent();
  }

  /** Whether its cluster has lost the data of another lineage, and nobody has accepted that. */
  boolean hasLost(Lineage other) {
    return losses.stream().anyMatch(loss -> loss.lineage().equals(other.toString()));
  }

  public boolean wasRestored() {
    return hasRelation(Relation.RESTORED);
  }

  public boolean hasRelation(Relation relation) {
    return origin.filter(known -> known.relation() == relation).isPresent();
  }

  public Optional<Lineage> predecessor() {
    return origin.flatMap(LineageOrigin::predecessor).flatMap(Lineage::parse);
  }

  /** The name with revisions, times and, if that is cheap, the number of keys at the end. */
  public String describe() throws IOException {
    if (index.newest().isEmpty()) {
      return lineage + " (nothing can be restored)";
    }
    RecoverableRange first = index.recoverable().get(0);
    LineageOwner owner = new OwnerRecords(new Origins(index.log())).read(lineage);
    return String.format(
        Locale.ROOT,
        "%s (%srevisions %d to %d, %s to %s%s)",
        lineage,
        owner.name().map(name -> "cluster " + name + ", ").orElse(""),
        first.firstRevision(),
        lastRevision(),
        first.base().state().at().truncatedTo(ChronoUnit.SECONDS),
        end().at().truncatedTo(ChronoUnit.SECONDS),
        contents(index.newest().get()));
  }

  private String contents(RecoverableRange newest) throws IOException {
    RestorePlan plan = new RestorePlanner(index.log()).plan(index, newest, OptionalLong.empty());
    if (plan.bytes() > MOST_COUNTED_BYTES || plan.objects() > MOST_COUNTED_OBJECTS) {
      return ", " + (plan.bytes() >> 20) + " MiB";
    }
    try {
      // A revision bump leaves a row with an empty key, which no range includes.
      Query all =
          new Query(
              Optional.of(KeyRange.all()),
              newest.base().seq(),
              newest.lastSeq(),
              0,
              lastRevision());
      Path spool = Path.of(System.getProperty("java.io.tmpdir"));
      int keys =
          LiveRows.find(index.log(), all, lastRevision(), TombstoneAtCompact.GOES, spool)
              .countUpToCompactRevision();
      return ", " + keys + (keys == 1 ? " key" : " keys");
    } catch (LodestoneException e) {
      // The choice is still possible without the number.
      return Damage.of(e).isPresent() ? ", damaged" : ", keys not readable";
    }
  }
}
