package io.lodestone.backup;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.revisions.RevisionRecord;
import java.time.Instant;

/**
 * Receives the events of a {@link Backup}, for example when a revision has become durable. The
 * backup calls the methods on its own thread, so they must not block.
 */
public interface AgentListener {
  AgentListener SILENT = new AgentListener() {};

  /**
   * Reports that the agent now writes the backup log of {@code lineage}.
   *
   * @param revision the last durable revision; 0 if there is no base yet
   */
  default void writing(Lineage lineage, long revision) {}

  /**
   * Reports, after {@link Backup#requestWriterCheck}, that no other agent has taken over the backup
   * log.
   */
  default void confirmedAsWriter() {}

  /**
   * Reports that the cluster has another history now, for which the agent has begun {@code
   * lineage}.
   */
  default void diverged(Lineage lineage) {}

  /** Reports how many records the agent has captured since it began. */
  default void captured(long records) {}

  /** Reports each row as it arrives, also those of a base. */
  default void changed(RevisionRecord row) {}

  /** Reports that everything up to {@code revision} has arrived, and waits to become durable. */
  default void complete(long revision) {}

  /**
   * Reports that everything up to {@code revision} is durable. At the time {@code at}, the cluster
   * had no later revision.
   *
   * @param waitingBytes size of the changes that have arrived and still wait on the agent's disk
   */
  default void durable(long revision, Instant at, long waitingBytes) {}

  /** Reports that at the time {@code at}, the cluster still had no revision that is not durable. */
  default void unchanged(Instant at) {}

  /**
   * Reports the verdict on the backup, after each base and several times a minute. Unlike the other
   * methods, this one is called on the thread that audits the backup.
   */
  default void audited(BackupVerdict verdict) {}

  /** Reports that a base is durable. */
  default void base(long revision) {}

  /** Reports that an upload to the log begins; {@link #durable} follows when it has ended. */
  default void storing() {}

  /**
   * Reports, from any thread, that a write has failed and will be repeated. Changes are spooled
   * meanwhile.
   */
  default void storeFailed(String reason) {}

  /**
   * Reports, from any thread, that a snapshot has failed and will be repeated. The log continues.
   */
  default void baseFailed(String reason) {}

  /** Reports that the log cannot continue before a base has been read and stored. */
  default void awaitingBase() {}
}
