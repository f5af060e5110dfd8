package io.lodestone.backup;

import com.google.common.base.Stopwatch;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.RepositoryHeldException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription.BaseDescription;
import io.lodestone.repository.notes.BaseRequests;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Has the running agent of a cluster take a base, and waits for it. Stateless. */
@NullMarked
public final class RequestedBase {
  private static final Duration POLL = Duration.ofSeconds(1);

  /** Enough for another agent to take over, which then serves the request. */
  private static final Duration SILENCE = Duration.ofMinutes(1);

  private RequestedBase() {}

  /**
   * Returns once a base is durable that began after this call.
   *
   * @param history as in {@link Lineage#history}
   * @param held is thrown again if its holder takes no requests
   */
  public static BackupReport await(
      Repository repository, long history, RepositoryHeldException held)
      throws IOException, InterruptedException {
    BaseRequests requests = new BaseRequests(repository.store(), history);
    if (!requests.isListening(held.holder())) {
      throw held;
    }
    Stopwatch watch = Stopwatch.createStarted();
    LogTail before = tail(repository, history).orElseThrow(() -> held);
    requests.ask();
    Optional<LogTail> last = Optional.of(before);
    Stopwatch silent = Stopwatch.createStarted();
    for (Optional<ByteString> id = requests.waiting(); id.isPresent(); id = requests.waiting()) {
      Optional<String> failure = requests.failureOf(id.get());
      if (failure.isPresent()) {
        requests.answered(id.get());
        throw new LodestoneException(
            held.holder() + " could not take a base: " + failure.get(),
            "remove the cause on that machine; the agent keeps trying");
      }
      TimeUnit.MILLISECONDS.sleep(POLL.toMillis());
      Optional<LogTail> now = tail(repository, history);
      if (!now.equals(last)) {
        last = now;
        silent.reset().start();
      } else if (silent.elapsed().compareTo(SILENCE) > 0) {
        throw new LodestoneException(
            held.holder() + " was asked for a base, and has stopped responding",
            "check that agent's log; if it has exited, run this command again");
      }
    }
    Lineage lineage = repository.newest(history).orElseThrow(() -> held);
    List<BaseDescription> bases = RepositoryDescriber.describe(repository, lineage).bases();
    BaseDescription base = bases.get(bases.size() - 1);
    return new BackupReport(lineage, before.revision(), base.revision(), 0, 0, 1, watch.elapsed());
  }

  private static Optional<LogTail> tail(Repository repository, long history) throws IOException {
    Optional<Lineage> newest = repository.newest(history);
    return newest.isPresent() ? LogTail.read(repository.log(newest.get())) : Optional.empty();
  }
}
