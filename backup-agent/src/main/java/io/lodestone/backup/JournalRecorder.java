package io.lodestone.backup;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.lodestone.api.FailureText;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.DivergenceProbe;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.HeapShares;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.journal.Checkpoint;
import io.lodestone.repository.journal.Journal;
import io.lodestone.repository.journal.PendingItems;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Extends the journal of an earlier run, on a thread of its own and without the repository. It
 * gives up if the cluster does not continue the journal's history, and retries after any failure.
 * Thread-safe.
 */
@NullMarked
final class JournalRecorder implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(JournalRecorder.class);
  private static final Duration POLL = Duration.ofMillis(50);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  private final Journal journal;
  private final ClientOptions cluster;
  private final Optional<ByteString> prefix;
  private final Function<EtcdConnection, RevisionSource> changes;
  private final Thread thread = Threads.daemon("agent-journal-recorder", this::run);
  private final CountDownLatch stopped = new CountDownLatch(1);
  private boolean warned;

  /**
   * @param journal closed by the caller, after this
   */
  JournalRecorder(
      Journal journal,
      ClientOptions cluster,
      Optional<ByteString> prefix,
      Function<EtcdConnection, RevisionSource> changes) {
    this.journal = journal;
    this.cluster = cluster;
    this.prefix = prefix;
    this.changes = changes;
  }

  void start() {
    thread.start();
  }

  private void run() {
    HeapShares.Claim share = HeapShares.PROCESS.join();
    try (share) {
      do {
        try {
          connectAndRecord().ifPresent(reason -> warn(reason, "the journal cannot be continued"));
          return;
        } catch (IOException | RuntimeException e) {
          if (!warned && stopped.getCount() > 0) {
            warn(FailureText.reason(e), "cannot add changes to the journal now; trying again");
          }
          warned = true;
          journal.discardOpenRevision();
        }
      } while (!stopped.await(RETRY_PAUSE.toMillis(), TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns why the journal has to end; empty if this recorder was closed. */
  private Optional<String> connectAndRecord() throws IOException, InterruptedException {
    journal.requireRoom();
    Checkpoint end = journal.end();
    List<Endpoint> trusted =
        cluster.endpoints().stream().filter(one -> end.trusts(one.toString())).toList();
    if (trusted.isEmpty()) {
      return Optional.of("its changes came from other endpoints");
    }
    try (EtcdConnection connection = EtcdConnection.open(cluster.withEndpoints(trusted))) {
      if (Lineage.history(connection.clusterId(), prefix) != journal.lineage().clusterId()
          || end.lastChange().filter(new DivergenceProbe(connection)::contradicts).isPresent()) {
        return Optional.of("the cluster was restored or replaced");
      }
      try (RevisionStream stream =
          changes.apply(connection).openAfter(end.mark().revision(), end.leases())) {
        return record(stream, end, new DivergenceProbe(connection));
      }
    }
  }

  private Optional<String> record(RevisionStream stream, Checkpoint start, DivergenceProbe probe)
      throws IOException, InterruptedException {
    PendingItems pending = new PendingItems();
    Optional<RevisionRecord> unconfirmed = start.lastChange();
    while (stopped.getCount() > 0) {

      Optional<StreamItem> item = stream.poll(POLL);
      if (item.isPresent() && item.get() instanceof BaseStart base) {
        journal.append(pending);
        return Optional.of("the backup needs a new base: " + base.reason());
      }
      // A stream that reconnects before its first change has nothing to compare the cluster with.
      if (item.isPresent() && item.get() instanceof RevisionRecord) {
        if (unconfirmed.filter(probe::contradicts).isPresent()) {
          return Optional.of("the cluster was restored or replaced");
        }
        unconfirmed = Optional.empty();
      }
      item.ifPresent(pending::add);
      if (pending.isDue()) {
        journal.append(pending);
        warned = false;
        journal.requireRoom();
      }
    }
    journal.append(pending);
    return Optional.empty();
  }

  private void warn(String reason, String message) {
    LOG.atWarn()
        .addKeyValue("lineage", journal.lineage())
        .addKeyValue("revision", journal.revision())
        .addKeyValue("reason", reason)
        .log(message);
  }

  /** Writes what has been read, and waits for the thread. */
  @Override
  public void close() {
    stopped.countDown();
    Uninterruptibles.joinUninterruptibly(thread, STOP_TIMEOUT);
    thread.interrupt();
    Uninterruptibles.joinUninterruptibly(thread);
  }
}
