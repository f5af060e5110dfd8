package io.lodestone.revisions.leases;

import io.lodestone.api.LeaseId;
import io.lodestone.api.Quantities;
import io.lodestone.api.Revision;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.spill.EntryCursor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Passes a finite stream on, and adds to its end the leases that its keys lack. It takes each from
 * before the point (a poll can report the end of a lease ahead of the deletions), else from after
 * the point, else from {@link LeaseRules}. It also adds the remaining TTLs at the point.
 *
 * <p>What follows the point affects only TTLs, never which leases exist. Members are often restored
 * one by one from a backup that still grows, and they would diverge if their leases differed. So a
 * lease without keys stays, and expires. Confined to one thread.
 */
public final class LeaseRepairStream implements RevisionStream {
  private static final int REMEMBERED_ENDS = 20_000;

  private final RevisionStream source;
  private final LeaseRules rules;
  private final LeaseLookup later;
  private final Consumer<String> warnings;
  private final LeasedKeys keys;
  private final LeaseCountdowns live = new LeaseCountdowns();
  private final Deque<LeaseState> recentlyEnded = new ArrayDeque<>();
  private final Queue<StreamItem> appended = new ArrayDeque<>();
  private Optional<EntryCursor> keysToDrop = Optional.empty();
  private Complete point = new Complete(0, Instant.EPOCH);
  private boolean sourceEnded;
  private long droppedKeys;

  /**
   * @param source closed with this stream
   * @param scratch for temporary files, if there are very many leased keys
   * @param warnings is told of leases that had to be created
   */
  public LeaseRepairStream(
      RevisionStream source,
      LeaseRules rules,
      LeaseLookup later,
      Path scratch,
      Consumer<String> warnings) {
    this.source = source;
    this.rules = rules;
    this.later = later;
    this.warnings = warnings;
    this.keys = new LeasedKeys(scratch);
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
    if (sourceEnded) {
      return Optional.of(nextAppended());
    }
    Optional<StreamItem> item = source.poll(maxWait);
    if (item.isEmpty()) {
      return item;
    }
    if (!(item.get() instanceof End)) {
      track(item.get());
      return item;
    }
    if (rules.dropLeasedKeys()) {
      keysToDrop = Optional.of(keys.entries());
      live.recorded().forEach(lease -> appended.add(new LeaseGone(lease.id())));
    } else {
      live.current()
          .filter(lease -> !live.recorded(lease.id()).equals(Optional.of(lease)))
          .forEach(appended::add);
      appendMissingLeases();
    }
    sourceEnded = true;
    return Optional.of(nextAppended());
  }

  private void track(StreamItem item) throws IOException {
    keys.accept(item);
    if (item instanceof Complete mark) {
      point = mark;
    } else if (item instanceof LeaseGone gone) {
      live.recorded(gone.id()).ifPresent(recentlyEnded::addFirst);
      if (recentlyEnded.size() > REMEMBERED_ENDS) {
        recentlyEnded.removeLast();
      }
    }
    live.take(item);
  }

  private void appendMissingLeases() throws IOException, InterruptedException {
    Set<LeaseId> missing = new TreeSet<>();
    for (EntryCursor entries = keys.entries(); entries.next(); ) {
      LeaseId id = LeasedKeys.leaseOf(entries);
      if (live.recorded(id).isEmpty()) {
        missing.add(id);
      }
    }
    appendFound(missing, recentlyEnded);
    if (!missing.isEmpty()) {
      appendFound(missing, later.find(Set.copyOf(missing)).values());
    }
    if (!missing.isEmpty()) {
      warnings.accept(
          "created "
              + Quantities.count(missing.size(), "lease")
              + " with a TTL of "
              + rules.missingTtl().toSeconds()
              + " s, for keys whose lease the source never recorded; their holders can renew them");
      appendFound(missing, missing.stream().map(rules::substituteFor).toList());
    }
  }

  private void appendFound(Set<LeaseId> missing, Collection<LeaseState> candidates) {
    for (LeaseState lease : candidates) {
      if (missing.remove(lease.id())) {
        appended.add(lease);
      }
    }
  }

  private StreamItem nextAppended() throws IOException {
    if (keysToDrop.isPresent()) {
      long revision = point.revision() + 1;
      if (keysToDrop.get().next()) {
        return RevisionRecord.delete(new Revision(revision, droppedKeys++), keysToDrop.get().key());
      }
      keysToDrop = Optional.empty();
      if (droppedKeys > 0) {
        return new Complete(revision, point.at());
      }
    }
    return appended.isEmpty() ? new End() : appended.remove();
  }

  @Override
  public void close() throws IOException {
    try (keys) {
      source.close();
    }
  }
}
