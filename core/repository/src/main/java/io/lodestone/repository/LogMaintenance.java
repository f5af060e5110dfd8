package io.lodestone.repository;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.lineage.LineageDrop;
import io.lodestone.repository.notes.DamageListener;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.retention.CompactionNotice;
import io.lodestone.repository.retention.Expiry;
import io.lodestone.repository.retention.ExpiryPlanner;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.retention.SpanMerge;
import io.lodestone.repository.storage.LockRenewal;
import io.lodestone.repository.storage.RepositoryStorage;
import io.lodestone.repository.write.PartUploader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps logs short: merges, expires and drops entries, and computes new bases. Thread-safe. {@link
 * Repository} documents the methods.
 */
@NullMarked
final class LogMaintenance {
  private static final int EXPIRY_ATTEMPTS = 5;

  private final RepositoryStorage storage;
  private final WriterOpener writers;
  private final DamageListener damage;

  LogMaintenance(RepositoryStorage storage, WriterOpener writers, DamageListener damage) {
    this.storage = storage;
    this.writers = writers;
    this.damage = damage;
  }

  void requireDroppable(Lineage lineage, Clock clock) throws IOException {
    LineageDrop.requireDead(storage.log(lineage), clock.instant());
  }

  long drop(Lineage lineage, Clock clock) throws IOException {
    requireDroppable(lineage, clock);
    return LineageDrop.delete(storage.log(lineage));
  }

  ExpiryPlan planExpiry(Lineage lineage, RetentionPolicy policy, Instant now) throws IOException {
    return new ExpiryPlanner(storage.log(lineage), lineage).plan(policy, now);
  }

  ExpiryReport expire(ExpiryPlan plan) throws IOException {
    storage.announceSpans();
    return new Expiry(storage.log(plan.lineage()), plan, damage).execute();
  }

  ExpiryReport expire(ExpiryPlan first, RetentionPolicy policy, Clock clock) throws IOException {
    Lineage lineage = first.lineage();
    for (Lineage timeline : storage.lineages()) {
      if (timeline.clusterId() == lineage.clusterId()) {
        new Marks(storage.log(timeline)).removeRunOut(clock.instant());
      }
    }
    for (int attempt = 1; ; attempt++) {
      try {
        return expire(attempt == 1 ? first : planExpiry(lineage, policy, clock.instant()));
      } catch (Expiry.OutdatedPlanException e) {
        if (attempt == EXPIRY_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  CompactionReport compact(Lineage lineage, CompactionLevels levels, WriterSettings settings)
      throws IOException, InterruptedException {
    storage.announceSpans();
    storage.announceContents();
    try (CompactionNotice notice =
            CompactionNotice.post(storage.log(lineage), settings.clock().instant());
        PartUploader uploader = new PartUploader(storage.store(), settings.uploads())) {
      // Each entry is read three times: to group it, to merge it, and to compare the result.
      EntryLog log =
          new EntryLog(
              notice.guard(storage.cachingStore(), settings.clock()),
              storage.cipher(),
              lineage.toString());
      SpanMerge merge = new SpanMerge(log, settings, uploader);
      return new LogCompactor(log, levels, merge, notice, damage).compact();
    }
  }

  boolean synthesizeBase(
      Lineage lineage, WriterIdentity holder, WriterSettings settings, Path spoolDirectory)
      throws IOException, InterruptedException {
    RecoveryPointIndex history = RecoveryPointIndex.read(storage.log(lineage));
    RecoverableRange newest = history.newest().orElseThrow(history::empty);
    if (newest.base().state().revision() == newest.end().revision()) {
      return false;
    }
    if (!storage.newest(lineage.clusterId()).equals(Optional.of(lineage))) {
      throw new LodestoneException(
          "lineage " + lineage + " has ended: its cluster continues in a later timeline",
          "build a base in that one instead; this one can still be restored");
    }
    new WriterSilence().await(storage.log(lineage), lineage, holder, settings.clock());
    try (RepositoryWriter writer =
        writers.openWriter(lineage.clusterId(), holder, TakeoverTimeout.WHEN_SILENT, settings)) {
      boolean made = writer.synthesizeBase(spoolDirectory);
      new LockRenewal(storage.log(lineage)).run();
      return made;
    }
  }

  Mark mark(Lineage lineage, long revision, Clock clock) throws IOException {
    Mark mark = new Mark(revision, clock.instant());
    new Marks(storage.log(lineage)).set(mark);
    return mark;
  }

  void markUntil(Lineage lineage, long revision, Instant until, Clock clock) throws IOException {
    new Marks(storage.log(lineage)).set(new Mark(revision, clock.instant(), Optional.of(until)));
  }

  void unmark(Lineage lineage, long revision) throws IOException {
    new Marks(storage.log(lineage)).remove(revision);
  }

  List<Mark> marks(Lineage lineage) throws IOException {
    return new Marks(storage.log(lineage)).list();
  }

  void renewLocks(Lineage lineage) throws IOException {
    new LockRenewal(storage.log(lineage)).run();
  }
}
