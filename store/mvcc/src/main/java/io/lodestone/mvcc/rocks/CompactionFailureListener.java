package io.lodestone.mvcc.rocks;

import java.time.Duration;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.CompactionJobInfo;
import org.rocksdb.RocksDB;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs failed RocksDB compactions, because reads and writes do not report them. RocksDB tries again
 * every few seconds, so only some of the failures are logged. Thread-safe.
 */
final class CompactionFailureListener extends AbstractEventListener {
  private static final Logger LOG = LoggerFactory.getLogger(CompactionFailureListener.class);
  private static final long PAUSE_NANOS = Duration.ofMinutes(10).toNanos();

  private long loggedNanos = System.nanoTime() - PAUSE_NANOS;

  CompactionFailureListener() {
    super(EnabledEventCallback.ON_COMPACTION_COMPLETED);
  }

  @Override
  public void onCompactionCompleted(RocksDB db, CompactionJobInfo merge) {
    Status status = merge.status();
    if (status.getCode() == Status.Code.Ok || !isTime()) {
      return;
    }
    String hint =
        status.getSubCode() == Status.SubCode.NoSpace
            ? "keep as much space free as the store uses"
            : "check the disk";
    LOG.atWarn()
        .addKeyValue("status", status.getCodeString())
        .addKeyValue("hint", hint)
        .log("cannot merge table files; reads are slower until this succeeds");
  }

  private synchronized boolean isTime() {
    long now = System.nanoTime();
    if (now - loggedNanos < PAUSE_NANOS) {
      return false;
    }
    loggedNanos = now;
    return true;
  }
}
