package io.lodestone.backup;

import com.google.protobuf.ByteString;
import io.lodestone.api.FailureText;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.notes.BaseRequests;
import io.lodestone.repository.storage.Repository;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the bases that people ask a running backup for, on a thread of its own. Thread-safe.
 *
 * @see RequestedBase
 */
@NullMarked
final class BaseRequestListener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BaseRequestListener.class);
  private static final Duration LOOK_EVERY = Duration.ofSeconds(5);

  private final Lineage lineage;
  private final BaseRequests requests;
  private final WriterIdentity agent;
  private final AgentRequests backup;
  private final ScheduledExecutorService thread;

  // Confined to that thread.
  private boolean announced;
  private Optional<String> failure = Optional.empty();
  private boolean failureRecorded;
  private Optional<ByteString> served = Optional.empty();

  /** Starts to listen for a backup that has begun to write. */
  BaseRequestListener(
      Repository repository, Lineage lineage, WriterIdentity agent, AgentRequests backup) {
    this.lineage = lineage;
    this.requests = new BaseRequests(repository.store(), lineage.clusterId());
    this.agent = agent;
    this.backup = backup;
    this.thread = Executors.newSingleThreadScheduledExecutor(Threads.daemons("backup-requests"));
    PeriodicTasks.withFixedDelay(thread, Duration.ZERO, LOOK_EVERY, this::look);
  }

  private void look() {
    try {
      if (!announced) {
        requests.listen(agent);
        announced = true;
      }
      Optional<ByteString> request = requests.waiting();
      // One that cannot be deleted must not cause a base every few seconds.
      if (request.isPresent() && !request.equals(served)) {
        LOG.atInfo().addKeyValue("lineage", lineage).log("taking a base on request");
        failure = takeBase();
        failureRecorded = false;
        served = request;
      }
      if (request.isPresent() && failure.isEmpty()) {
        requests.answered(request.get());
      } else if (request.isPresent() && !failureRecorded) {
        requests.failed(request.get(), failure.orElseThrow());
        failureRecorded = true;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      // The backup itself reports a repository or a cluster that fails.
      LOG.atDebug().setCause(e).addKeyValue("lineage", lineage).log("cannot serve requests now");
    }
  }

  /** Returns why the base has failed. The agent repeats it by itself, with pauses. */
  private Optional<String> takeBase() throws InterruptedException {
    try {
      boolean unused = backup.requestSnapshot(Reason.REQUESTED).get();
      return Optional.empty();
    } catch (ExecutionException e) {
      return Optional.of(FailureText.reason(Objects.requireNonNullElse(e.getCause(), e)));
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
