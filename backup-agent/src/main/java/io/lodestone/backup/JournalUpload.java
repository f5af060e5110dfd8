package io.lodestone.backup;

import com.google.common.base.Stopwatch;
import io.lodestone.repository.journal.Journal;
import io.lodestone.repository.journal.JournalReplay;
import io.lodestone.repository.journal.JournalTail;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Appends a journal to its lineage's log, without asking the cluster. Confined to one thread. */
@NullMarked
record JournalUpload(
    Journal journal, Repository repository, BackupProgress progress, BooleanSupplier mustEnd) {
  private static final Logger LOG = LoggerFactory.getLogger(JournalUpload.class);

  /** After a longer commit, the cluster may no longer have what was recorded meanwhile. */
  private static final Duration QUICK_COMMIT = Duration.ofSeconds(10);

  /** Uploads through a writer of its own. Claims the lineage only if it lacks some changes. */
  void run(WriterOpener opener) throws IOException, InterruptedException {
    JournalTail tail = new JournalTail(journal, repository);
    if (tail.isLogOpen() && tail.isAhead()) {
      try (RepositoryWriter writer =
          opener.open(TakeoverTimeout.WHEN_SILENT, StopCondition.FOLLOW)) {
        run(writer);
      }
    }
  }

  /** Appends nothing unless the journal continues the writer's log. */
  void run(RepositoryWriter writer) throws IOException, InterruptedException {
    Optional<ResumePosition.End> end = writer.end();
    Optional<JournalReplay> replay = new JournalTail(journal, repository).after(writer);
    if (replay.isEmpty()) {
      LOG.atWarn()
          .addKeyValue("lineage", journal.lineage())
          .addKeyValue("revision", journal.revision())
          .log("dropping the journal: the backup has passed it, or has another history");
      return;
    }
    boolean hasMore = true;
    while (hasMore && !mustEnd.getAsBoolean()) {
      boolean filled = fillSegment(replay.get(), writer);
      Stopwatch commit = Stopwatch.createStarted();
      progress.storing();
      long durable = writer.commit();
      replay.get().acknowledge();
      progress.durable(durable, writer.end().orElseThrow().at(), replay.get().waitingBytes());
      hasMore =
          filled || (commit.elapsed().compareTo(QUICK_COMMIT) > 0 && durable < journal.revision());
    }
    LOG.atInfo()
        .addKeyValue("lineage", journal.lineage())
        .addKeyValue("from", end.orElseThrow().revision())
        .addKeyValue("revision", progress.durable())
        .log("stored the changes of the journal");
  }

  /** Returns false if the journal has ended before the segment was full. */
  private boolean fillSegment(JournalReplay replay, RepositoryWriter writer)
      throws IOException, InterruptedException {
    long bytes = 0;
    for (Optional<StreamItem> item = replay.poll(Duration.ZERO);
        item.isPresent();
        item = replay.poll(Duration.ZERO)) {
      writer.accept(item.get());
      if (item.get() instanceof RevisionRecord row) {
        progress.captured(row);
        bytes += row.value().size();
      } else if (item.get() instanceof Complete mark) {
        progress.complete(mark.revision());
        if (bytes >= FlushPolicy.DEFAULT.sizeBytes()) {
          return true;
        }
      }
    }
    return false;
  }
}
