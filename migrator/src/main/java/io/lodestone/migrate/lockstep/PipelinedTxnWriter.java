package io.lodestone.migrate.lockstep;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.MoreExecutors;
import io.lodestone.api.FailureText;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the revisions of a {@link RevisionBatch} to the destination cluster by concurrent
 * requests, so that its members can sync and replicate several of them together. If a request
 * fails, the writer waits for the other requests, reads the destination's revision, and writes the
 * missing revisions one by one. Confined to the replaying thread.
 */
final class PipelinedTxnWriter {
  private static final Logger log = LoggerFactory.getLogger(PipelinedTxnWriter.class);
  private static final int MOST_UNDER_WAY = 16;
  private static final long DEADLINE_SECONDS = 5;

  private final EtcdConnection destination;
  private final RetryingCalls calls;
  private final OrderedTxnWriter writes;

  PipelinedTxnWriter(EtcdConnection destination, RetryingCalls calls, OrderedTxnWriter writes) {
    this.destination = destination;
    this.calls = calls;
    this.writes = writes;
  }

  /**
   * When this returns, the destination has all revisions of {@code run}, or, if a request failed,
   * at least the first.
   *
   * @param reached called with each revision, in order, once the destination has it; also if this
   *     fails
   */
  void apply(RevisionBatch run, LongConsumer reached) throws InterruptedException {
    Pipeline pipeline = new Pipeline(run, reached);
    while (!pipeline.isDone()) {
      pipeline.fill();
      if (!pipeline.takeAnswers()) {
        makeOneByOne(run, pipeline);
        return;
      }
    }
  }

  /** The result of a request. Without a response, it is unknown. */
  private record Outcome(RevisionBatch.Request request, Optional<TxnResponse> answer) {}

  /**
   * The requests that are in progress. Each makes one revision, or comes too late and makes none.
   */
  private final class Pipeline {
    private final RevisionBatch run;
    private final LongConsumer reached;
    private final KVGrpc.KVFutureStub leader;

    /** Filled by the threads that receive responses. */
    private final BlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>();

    private int underWay;

    /** How many requests have made a revision. */
    private int made;

    /** How many requests in a row have made none. */
    private int inVain;

    /** The newest revision that is known to be made, as are all before it. */
    private long newest;

    /** The last revision that was requested. */
    private long farthest;

    Pipeline(RevisionBatch run, LongConsumer reached) {
      this.run = run;
      this.reached = reached;
      this.leader = KVGrpc.newFutureStub(destination.channel(writes.leader()));
      this.newest = run.from() - 1;
      this.farthest = newest;
    }

    boolean isDone() {
      return made == run.size() && underWay == 0;
    }

    /** Sends a request for each revision that has none in progress, as far as possible. */
    void fill() throws InterruptedException {
      if (underWay == 0 && inVain >= MOST_UNDER_WAY) {
        throw writes.diverged(newest + 1, calls.insist(destination::revision));
      }
      boolean room = inVain < MOST_UNDER_WAY;
      while (room && underWay < MOST_UNDER_WAY && made + underWay < run.size()) {
        Optional<RevisionBatch.Request> request =
            run.request(newest + 1, run.from() + made + underWay);
        request.ifPresent(this::send);
        room = request.isPresent();
      }
    }

    private void send(RevisionBatch.Request request) {
      FutureCallback<TxnResponse> answered =
          new FutureCallback<>() {
            @Override
            public void onSuccess(TxnResponse answer) {
              outcomes.add(new Outcome(request, Optional.of(answer)));
            }

            @Override
            public void onFailure(Throwable failure) {
              log.atDebug()
                  .addKeyValue("reason", FailureText.reason(failure))
                  .log("one of several pipelined requests failed");
              outcomes.add(new Outcome(request, Optional.empty()));
            }
          };
      Futures.addCallback(
          leader.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS).txn(request.txn()),
          answered,
          MoreExecutors.directExecutor());
      underWay++;
      farthest = Math.max(farthest, request.to());
    }

    /**
     * Waits for a response, and takes all others that have arrived; false if one was lost. Fails if
     * the destination has diverged.
     */
    boolean takeAnswers() throws InterruptedException {
      Queue<Outcome> taken = new ArrayDeque<>();
      taken.add(outcomes.take());
      outcomes.drainTo(taken);
      boolean complete = true;
      for (Outcome outcome : taken) {
        underWay--;
        outcome.answer().ifPresent(answer -> take(outcome.request(), answer));
        complete &= outcome.answer().isPresent();
      }
      return complete;
    }

    private void take(RevisionBatch.Request request, TxnResponse answer) {
      OptionalLong asked = request.made(answer);
      if (asked.isEmpty()) {
        inVain++;
        return;
      }
      long found = answer.getHeader().getRevision();
      if (found != asked.getAsLong()) {
        throw writes.diverged(asked.getAsLong(), found);
      }
      made++;
      inVain = 0;
      reach(found);
    }

    void reach(long revision) {
      while (newest < revision) {
        newest++;
        reached.accept(newest);
      }
    }

    void awaitAll() throws InterruptedException {
      while (underWay > 0) {
        boolean unused = takeAnswers();
      }
    }
  }

  private void makeOneByOne(RevisionBatch run, Pipeline pipeline) throws InterruptedException {
    pipeline.awaitAll();
    writes.dropLeader();
    long last = pipeline.farthest;
    long known = calls.insist(destination::revision);
    if (known < pipeline.newest || known > last) {
      throw writes.diverged(last, known);
    }
    pipeline.reach(known);
    for (long revision = known + 1; revision <= last; revision++) {
      writes.applyPerhapsAgain(revision, run.only(revision), last);
      pipeline.reach(revision);
    }
  }
}
