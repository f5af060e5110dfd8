package io.lodestone.compare;

import com.google.common.base.Throwables;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.PagedRange;
import io.lodestone.client.RetryingCalls;
import io.lodestone.revisions.files.BulkWork;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.NullMarked;

/**
 * Reads one member's keys at one revision, in pages that are too small to halt it. Each page is a
 * linearizable read, so a member that lags or has restarted catches up before it answers.
 *
 * <p>A bulk thread reads one page ahead, so that reading overlaps with the caller's work. Otherwise
 * confined to one thread.
 */
@NullMarked
public final class KeyScan implements AutoCloseable {
  /** Outlasts an election or a quick restart. */
  static final Duration PATIENCE = Duration.ofSeconds(15);

  private final ExecutorService reader =
      Executors.newSingleThreadExecutor(BulkWork.threads("key-scan"));
  private final RetryingCalls calls = new RetryingCalls(PATIENCE);
  private final PagedRange pages;
  private final long revision;
  private final ScanPace pace;
  private Iterator<KeyValue> page = Collections.emptyIterator();
  private Optional<Future<List<KeyValue>>> nextPage = Optional.empty();

  private KeyScan(PagedRange pages, long revision, ScanPace pace) {
    this.pages = pages;
    this.revision = revision;
    this.pace = pace;
  }

  /**
   * Requests the first page, and returns at once.
   *
   * @param member a connection to this member alone; the caller closes it
   */
  public static KeyScan start(EtcdConnection member, KeyRange range, long revision, ScanPace pace) {
    KeyScan scan = new KeyScan(new PagedRange(member, range), revision, pace);
    scan.readAhead();
    return scan;
  }

  /** The next key; empty after the last. Fails with COMPACTED once the revision is compacted. */
  public Optional<KeyValue> next() throws InterruptedException {
    while (!page.hasNext() && nextPage.isPresent()) {
      page = await(nextPage.get()).iterator();
      readAhead();
    }
    return page.hasNext() ? Optional.of(page.next()) : Optional.empty();
  }

  /** Returns the result of a read on another thread, or throws its failure. */
  static <T> T await(Future<T> read) throws InterruptedException {
    try {
      return read.get();
    } catch (ExecutionException e) {
      Optional.ofNullable(e.getCause()).ifPresent(Throwables::throwIfUnchecked);
      throw new IllegalStateException("a read on another thread was ended", e);
    }
  }

  private void readAhead() {
    nextPage = pages.hasNext() ? Optional.of(reader.submit(this::readPage)) : Optional.empty();
  }

  private List<KeyValue> readPage() throws InterruptedException {
    long start = System.nanoTime();
    List<KeyValue> keys = calls.insist(() -> pages.next(revision)).getKvsList();
    pace.restAfter(System.nanoTime() - start);
    BulkWork.advance(keys.stream().mapToLong(KeyValue::getSerializedSize).sum());
    return keys;
  }

  @Override
  public void close() {
    reader.shutdownNow();
  }
}
