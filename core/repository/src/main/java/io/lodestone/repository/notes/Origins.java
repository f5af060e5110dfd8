package io.lodestone.repository.notes;

import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.notes.LineageOrigin.Loss;
import io.lodestone.repository.notes.LineageOrigin.Relation;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.point.RecoveryPointIndex;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads and stores the {@link LineageOrigin} of lineages, and the revisions that were restored. */
public final class Origins {

  private final ObjectStore store;
  private final ContentCipher cipher;

  /** What a restore leaves in the repository. */
  private record Restored(long revision, Instant at) {}

  /**
   * @param any a log of the repository
   */
  public Origins(EntryLog any) {
    this(any.store(), any.cipher());
  }

  public Origins(ObjectStore store, ContentCipher cipher) {
    this.store = store;
    this.cipher = cipher;
  }

  public EntryLog log(Lineage lineage) {
    return new EntryLog(store, cipher, lineage);
  }

  public ObjectStore store() {
    return store;
  }

  /** All lineages, by cluster and timeline. Costs one request for each. */
  public List<Lineage> lineages() throws IOException {
    List<Lineage> lineages = new ArrayList<>();
    for (String folder : store.listFolder(LineageObjectNames.ROOT).folders()) {
      String name = folder.substring(LineageObjectNames.ROOT.length(), folder.length() - 1);
      if (exists(name)) {
        lineages.add(Lineage.parse(name).orElseThrow());
      }
    }
    return lineages.stream().sorted().toList();
  }

  public Optional<LineageOrigin> recorded(Lineage lineage) throws IOException {
    return Notes.read(store, log(lineage).names().origin(), LineageOrigin.class);
  }

  public void record(Lineage lineage, LineageOrigin origin) throws IOException {
    Notes.write(store, log(lineage).names().origin(), origin);
  }

  /**
   * The origin that was recorded. Without a record, a later timeline counts as a loss of data if
   * its oldest base is below the end of the timeline before it. Empty if nothing is known.
   */
  public Optional<LineageOrigin> of(Lineage lineage) throws IOException {
    Optional<LineageOrigin> recorded = recorded(lineage);
    if (recorded.isPresent() || lineage.timeline() == 1) {
      return recorded;
    }
    Lineage before = lineage.previousTimeline();
    Optional<LogState> first =
        RecoveryPointIndex.read(log(lineage)).recoverable().stream()
            .findFirst()
            .map(range -> range.base().state());
    long end =
        RecoveryPointIndex.read(log(before), newest -> true)
            .newest()
            .map(range -> range.end().revision())
            .orElse(0L);
    return first.map(
        base -> {
          boolean fell = base.revision() < end;
          return new LineageOrigin(
              base.at(),
              fell ? Relation.REPLACES : Relation.CONTINUES,
              Optional.of(before.toString()),
              false,
              fell
                  ? List.of(new Loss(before.toString(), end, base.revision(), base.at()))
                  : List.of(),
              false);
        });
  }

  /** Returns the predecessor of a lineage, then that one's, and so on. */
  public List<Lineage> predecessors(Lineage lineage) throws IOException {
    List<Lineage> chain = new ArrayList<>();
    Optional<Lineage> next = Optional.of(lineage);
    while (next.isPresent() && !chain.contains(next.get())) {
      chain.add(next.get());
      next = of(next.get()).flatMap(LineageOrigin::predecessor).flatMap(Lineage::parse);
    }
    return List.copyOf(chain.subList(1, chain.size()));
  }

  /** The losses that nobody has accepted, and whose lineages were not dropped. */
  public List<Loss> openLosses(LineageOrigin origin) throws IOException {
    List<Loss> open = new ArrayList<>();
    for (Loss loss : origin.accepted() ? List.<Loss>of() : origin.losses()) {
      if (isKept(loss.lineage())) {
        open.add(loss);
      }
    }
    return open;
  }

  /**
   * The timelines that have the same history as {@code lineage} wherever both have a revision:
   * first those that continue it, then those that it continues, the nearest first.
   */
  public List<EntryLog> sameHistory(Lineage lineage) throws IOException {
    List<EntryLog> logs = new ArrayList<>();
    for (Lineage later = lineage.nextTimeline();
        continuesTheOneBefore(later);
        later = later.nextTimeline()) {
      logs.add(log(later));
    }
    for (Lineage earlier = lineage; continuesTheOneBefore(earlier); ) {
      earlier = earlier.previousTimeline();
      logs.add(log(earlier));
    }
    return logs;
  }

  private boolean continuesTheOneBefore(Lineage lineage) throws IOException {
    return lineage.timeline() > 1
        && recorded(lineage)
            .filter(origin -> origin.relation() == Relation.CONTINUES && origin.afterDamage())
            .flatMap(LineageOrigin::predecessor)
            .equals(Optional.of(lineage.previousTimeline().toString()));
  }

  /**
   * Whether a lineage was not dropped. One that has only lost its log still has its origin or its
   * writer's note. Results of checks do not count: a drill that ran during the drop still writes
   * one.
   */
  private boolean isKept(String lineage) throws IOException {
    if (Lineage.parse(lineage).isEmpty()) {
      return false;
    }
    LineageObjectNames names = new LineageObjectNames(lineage);
    for (String prefix :
        List.of(names.origin(), names.writer(), names.spans(), names.parts(), names.entries())) {
      if (store.list(prefix, "").hasNext()) {
        return true;
      }
    }
    return false;
  }

  /** Whether a lineage has any object. The listing comes last, since it passes delete markers. */
  public boolean exists(String lineage) throws IOException {
    LineageObjectNames names = new LineageObjectNames(lineage);
    return Lineage.parse(lineage).isPresent()
        && (store.size(names.writer()).isPresent()
            || store.size(names.origin()).isPresent()
            || store.list(names.root(), "").hasNext());
  }

  public void recordRestore(Lineage lineage, long revision, Instant at) throws IOException {
    Notes.write(store, log(lineage).names().restore(revision), new Restored(revision, at));
  }

  /** Returns when a cluster was last made from a revision; empty if none was. */
  public Optional<Instant> restoredAt(Lineage lineage, long revision) throws IOException {
    return Notes.read(store, log(lineage).names().restore(revision), Restored.class)
        .map(Restored::at);
  }

  /** The revisions of a lineage from which a cluster was made, ascending. */
  public List<Long> restoredRevisions(Lineage lineage) throws IOException {
    LineageObjectNames names = log(lineage).names();
    List<Long> revisions = new ArrayList<>();
    store
        .list(names.restores(), "")
        .forEachRemaining(
            note -> names.numberOf(names.restores(), note.name()).ifPresent(revisions::add));
    return revisions;
  }
}
