package io.lodestone.backup;

import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.StreamItem.Reason;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;

/** What other threads have asked of an agent. Requests outlast its restarts. Thread-safe. */
@NullMarked
final class AgentRequests {
  private final BaseQueue bases = new BaseQueue();
  private final AtomicBoolean writerCheck = new AtomicBoolean();
  private volatile boolean ended;

  BaseQueue bases() {
    return bases;
  }

  /** Set while the agent has to check whether another one has taken over. */
  AtomicBoolean writerCheck() {
    return writerCheck;
  }

  CompletableFuture<Boolean> requestSnapshot(Reason reason) {
    return refusedIfEnded(bases.requestSnapshot(reason));
  }

  CompletableFuture<Boolean> requestSynthesis(Path spoolDirectory) {
    return refusedIfEnded(bases.requestSynthesis(spoolDirectory));
  }

  private CompletableFuture<Boolean> refusedIfEnded(CompletableFuture<Boolean> answer) {
    if (ended) {
      refuse();
    }
    return answer;
  }

  /** Fails the requests that wait, and all later ones. */
  void end() {
    ended = true;
    refuse();
  }

  private void refuse() {
    bases.refuse(
        new LodestoneException(
            "the agent stopped writing before the base was durable",
            "the agent's log says why it stopped; the next agent that writes can take a base"));
  }
}
