package io.lodestone.repository.verdict;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.notes.BucketRecord;
import io.lodestone.repository.notes.Notes;
import io.lodestone.repository.objects.BucketProtection;
import io.lodestone.repository.objects.ObjectStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices when the bucket of a running backup changes its behaviour, and records that for the
 * verdict.
 *
 * <p>A whole {@linkplain ObjectStore#checkBucket check} takes dozens of requests, so it runs once a
 * day. Every ten minutes, three requests read the bucket's settings and try a conditional write. A
 * change starts a whole check at once. Confined to one thread.
 */
@NullMarked
public final class BucketWatch {
  private static final Logger LOG = LoggerFactory.getLogger(BucketWatch.class);
  private static final Duration POLL_EVERY = Duration.ofMinutes(10);
  private static final Duration CHECK_EVERY = Duration.ofDays(1);

  private final EntryLog log;
  private final ObjectStore store;
  private final Clock clock;
  private Optional<Instant> polledAt = Optional.empty();
  private Optional<BucketRecord> last = Optional.empty();
  private boolean loaded;

  public BucketWatch(EntryLog log, Clock clock) {
    this.log = log;
    this.store = log.store();
    this.clock = clock;
  }

  /** The last result. It is read only once, since only the lineage's writer changes it. */
  public Optional<BucketRecord> last() throws IOException {
    if (!loaded) {
      last = BucketRecord.read(log);
      loaded = true;
    }
    return last;
  }

  /**
   * Sends the requests that are due, and returns whether the faults have changed. After a failure,
   * the next poll tries again.
   */
  public boolean poll() {
    if (polledAt.filter(at -> isWithin(at, POLL_EVERY)).isPresent()) {
      return false;
    }
    boolean first = polledAt.isEmpty();
    polledAt = Optional.of(clock.instant());
    try {
      List<BucketRecord.Fault> before = faults();
      // Users restart an agent after they have corrected its address or permissions.
      boolean retries = before.stream().anyMatch(fault -> first || fault.required());
      if (retries
          || last.isEmpty()
          || !isWithin(last.get().at(), CHECK_EVERY)
          || probeForChange(last.get())) {
        checkAndRecord();
      }
      return !faults().equals(before);
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      if (!Thread.currentThread().isInterrupted()) {
        LOG.atWarn()
            .addKeyValue("reason", FailureText.reason(e))
            .log("cannot check the bucket now");
      }
      return false;
    }
  }

  public List<BucketRecord.Fault> faults() throws IOException {
    return last().map(BucketRecord::faults).orElse(List.of());
  }

  /** The conditional write also works with credentials that may not read the bucket's settings. */
  private boolean probeForChange(BucketRecord known) throws IOException {
    return !BucketProtection.of(store).map(BucketProtection::describe).equals(known.settings())
        || (!store.usesBallots()
            && store.create(BucketRecord.objectName(log), HeaderJson.write(known)));
  }

  private void checkAndRecord() throws IOException {
    Optional<BucketRecord> result =
        store.checkBucket().map(report -> BucketRecord.of(report, clock.instant()));
    if (result.isEmpty()) {
      return;
    }
    if (last.isPresent() && !last.get().settings().equals(result.get().settings())) {
      LOG.atWarn()
          .addKeyValue("before", last.get().settings().orElse(""))
          .addKeyValue("now", result.get().settings().orElse(""))
          .log("the bucket's settings have changed");
    }
    Notes.write(store, BucketRecord.objectName(log), result.get());
    last = result;
  }

  private boolean isWithin(Instant time, Duration limit) {
    return Duration.between(time, clock.instant()).abs().compareTo(limit) < 0;
  }
}
