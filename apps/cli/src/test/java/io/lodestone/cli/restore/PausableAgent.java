package io.lodestone.cli.restore;

import static org.awaitility.Awaitility.await;

import io.lodestone.backup.Backup;
import io.lodestone.backup.FlushPolicy;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.WriterSettings;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongSupplier;

/** A backup in this process, which a test stops, starts and merges at random. */
final class PausableAgent implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMillis(50);

  private final String endpoint;
  private final String address;
  private final LongSupplier revision;
  private final Random random;
  private final Repository repository;
  private Optional<RunningJob> job = Optional.empty();

  /** The agent's clock starts a day ago, so that it can skip time and still be in the past. */
  private Duration offset = Duration.ofDays(-1);

  PausableAgent(String endpoint, String address, LongSupplier revision, Random random)
      throws IOException {
    this.endpoint = endpoint;
    this.address = address;
    this.revision = revision;
    this.random = random;
    this.repository = Repository.openOrCreate(ObjectStores.open(address));
    catchUp();
  }

  /** Stops the agent, for up to an hour by its clock, or starts it, or does neither. */
  void maybeToggle() throws IOException {
    if (random.nextInt(3) > 0) {
      return;
    }
    if (job.isEmpty()) {
      catchUp();
    } else {
      stop();
      offset = offset.plusMinutes(random.nextInt(60));
    }
  }

  /** Starts the agent if need be, and waits until it has recorded that it has all revisions. */
  void catchUp() {
    Clock clock = Clock.offset(Clock.systemUTC(), offset);
    if (job.isEmpty()) {
      FlushPolicy quick = FlushPolicy.DEFAULT.every(INTERVAL).idle(INTERVAL);
      job = Optional.of(Backup.of(endpoint, address).clock(clock).flush(quick).start());
    }
    long wanted = revision.getAsLong();
    Instant now = clock.instant();
    Instant stored = awaitTail(wanted, now);
    awaitTail(wanted, stored);
  }

  private Instant awaitTail(long wanted, Instant after) {
    return await()
        .atMost(Duration.ofMinutes(1))
        .until(
            this::tail,
            tail ->
                tail.filter(end -> end.revision() >= wanted && end.at().isAfter(after)).isPresent())
        .orElseThrow()
        .at();
  }

  private Optional<LogTail> tail() throws IOException {
    return repository.lineages().isEmpty()
        ? Optional.empty()
        : LogTail.read(repository.log(repository.lineages().get(0)));
  }

  /** Merges all entries, as the agent does when they have aged. */
  void merge() throws IOException, InterruptedException {
    stop();
    LogCompactor.compact(
        repository, repository.lineages().get(0), CompactionLevels.DEFAULT, WriterSettings.DEFAULT);
  }

  private void stop() throws IOException {
    if (job.isPresent()) {
      job.get().close();
    }
    job = Optional.empty();
  }

  @Override
  public void close() throws IOException {
    try (repository) {
      stop();
    }
  }
}
