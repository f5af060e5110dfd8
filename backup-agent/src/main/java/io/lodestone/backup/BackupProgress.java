package io.lodestone.backup;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.revisions.RevisionRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;

/**
 * Counts what a {@link BackupAgent} captures and what becomes durable in the repository. The counts
 * cover a whole run of the agent, even if the repository is unreachable for a while in between.
 * Confined to the agent's thread.
 */
final class BackupProgress {
  private static final int REPORT_EVERY = 1 << 14;

  private final AgentListener listener;
  private final Consumer<Lineage> onBase;
  private final long startNanos = System.nanoTime();
  private Lineage lineage = new Lineage(0, 1);
  private long resumedAt;
  private long durable;
  private long records;
  private long bytes;
  private long bases;
  private boolean resumed;

  /**
   * @param onBase receives the lineage in which a base has become durable
   */
  BackupProgress(AgentListener listener, Consumer<Lineage> onBase) {
    this.listener = listener;
    this.onBase = onBase;
  }

  void resume(Lineage ofWriter, long revision) {
    listener.writing(ofWriter, revision);
    lineage = ofWriter;
    durable = revision;
    if (!resumed) {
      resumedAt = revision;
      resumed = true;
    }
  }

  void lineage(Lineage ofWriter) {
    if (!ofWriter.equals(lineage)) {
      lineage = ofWriter;
      listener.diverged(ofWriter);
    }
  }

  void captured(RevisionRecord record) {
    listener.changed(record);
    bytes += record.value().size();
    if (++records % REPORT_EVERY == 0) {
      listener.captured(records);
    }
  }

  void discarded(long rows, long valueBytes) {
    records -= rows;
    bytes -= valueBytes;
  }

  void complete(long revision) {
    listener.complete(revision);
  }

  void base(long revision) {
    bases++;
    listener.base(revision);
    onBase.accept(lineage);
  }

  void durable(long revision, Instant at, long waitingBytes) {
    durable = revision;
    listener.durable(revision, at, waitingBytes);
  }

  void awaitingBase() {
    listener.awaitingBase();
  }

  void storing() {
    listener.storing();
  }

  void unchanged(Instant at) {
    listener.unchanged(at);
  }

  long durable() {
    return durable;
  }

  BackupReport report() {
    Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
    return new BackupReport(lineage, resumedAt, durable, records, bytes, bases, elapsed);
  }
}
