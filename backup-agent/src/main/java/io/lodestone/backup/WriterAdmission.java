package io.lodestone.backup;

import com.google.common.util.concurrent.Striped;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.owner.Ownership;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.NullMarked;

/**
 * Opens a writer only for the cluster that owns the lineage, and records that owner. Confined to
 * one thread.
 *
 * @param confirmed whether the cluster is known to be the owner, so that nothing is checked
 */
@NullMarked
record WriterAdmission(WriterOpener opener, Ownership ownership, boolean confirmed) {
  /** The log does not keep two writers of one process apart: it takes the second for a restart. */
  private static final Striped<Lock> LOCKS = Striped.lazyWeakLock(1 << 16);

  RepositoryWriter open(TakeoverTimeout timeout, StopCondition stopCondition)
      throws IOException, InterruptedException {
    long history = Lineage.history(opener.clusterId(), opener.prefix());
    Lock lock = LOCKS.get(List.of(opener.repository().location(), history));
    lock.lockInterruptibly();
    try {
      Optional<Lineage> newest = opener.repository().newest(history);
      boolean sameOwner = confirmed || newest.isEmpty() || ownership.admit(newest.get());
      return withOwnerRecorded(opener.open(timeout, stopCondition), sameOwner);
    } finally {
      lock.unlock();
    }
  }

  private RepositoryWriter withOwnerRecorded(RepositoryWriter writer, boolean sameOwner)
      throws IOException {
    try {
      if (sameOwner) {
        ownership.record(writer.lineage());
      } else {
        ownership.recordAsOnlyOwner(writer.lineage());
      }
      return writer;
    } catch (IOException | RuntimeException e) {
      try (writer) {
        throw e;
      }
    }
  }
}
