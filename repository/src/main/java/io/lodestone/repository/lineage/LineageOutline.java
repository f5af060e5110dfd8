package io.lodestone.repository.lineage;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.LineageOwner;
import io.lodestone.repository.RestorePlan;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.detour.RestorePlanner;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.lookup.LiveRows;
import io.lodestone.repository.lookup.LiveRows.TombstoneAtCompact;
import io.lodestone.repository.lookup.SelectedRows.Query;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.LineageOrigin.Loss;
import io.lodestone.repository.notes.LineageOrigin.Relation;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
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

  private LogState end() {
    return index.newest().map(RecoverableRange::end).orElse(LogState.NOWHERE);
  }

  Instant endedAt() {
    return end().at();
  }

  public long lastRevision() {
    return end().revision();
  }

  /** Whether nothing was ever written to its cluster. */
  public boolean isUnused() {
    return index.damage().isEmpty() && lastRevision() <= 1;
  }

  public boolean has(long revision) {
    return index.findCovering(revision).isPresent();
  }

  public boolean wasRestored() {
    return origin.filter(known -> known.relation() == Relation.RESTORED).isPresent();
  }

  Optional<Lineage> predecessor() {
    return origin.flatMap(LineageOrigin::predecessor).flatMap(Lineage::parse);
  }

  /** Whether this lineage's cluster has taken the place of a related one. */
  public boolean supersedes(LineageOutline other) {
    if (lineage.clusterId() == other.lineage.clusterId()) {
      return lineage.timeline() > other.lineage.timeline();
    }
    boolean copy = origin.filter(known -> known.relation() == Relation.COPY).isPresent();
    return (!copy && !other.endedAt().isAfter(beganAt()))
        || (other.fenced && !fenced && lastRevision() >= other.lastRevision());
  }

  /** Whether this lineage supersedes {@code other} as a migration's destination does its source. */
  public boolean hasTakenOverFrom(LineageOutline other) {
    boolean continues =
        origin.filter(known -> known.relation() == Relation.CONTINUES).isPresent()
            && predecessor().equals(Optional.of(other.lineage));
    return (continues || other.fenced) && supersedes(other);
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
        endedAt().truncatedTo(ChronoUnit.SECONDS),
        contents(index.newest().get()));
  }

  private String contents(RecoverableRange newest) throws IOException {
    RestorePlan plan =
        new RestorePlanner(index.log(), lineage).plan(index, newest, OptionalLong.empty());
    if (plan.bytes() > MOST_COUNTED_BYTES || plan.objects() > MOST_COUNTED_OBJECTS) {
      return ", " + (plan.bytes() >> 20) + " MiB";
    }
    try {
      Query all = Query.everything(newest.base().seq(), newest.lastSeq(), lastRevision());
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
