package io.lodestone.server.proposal;

import com.google.protobuf.Message;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.RequestHeader;
import io.lodestone.auth.Identity;
import io.lodestone.mvcc.log.ApplyResult;
import io.lodestone.ports.call.MemoryLimiter;
import io.lodestone.server.call.Access;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Proposes clients' requests: adds the user to the header, refuses requests that are too large, and
 * turns refusals by the store into errors. Thread-safe.
 */
public final class ProposalSubmitter {
  private final Proposals proposals;
  private final RequestIds ids;
  private final Access access;
  private final Supplier<Identity> root;
  private final int maxRequestBytes;
  private final MemoryLimiter limiter;
  private final Duration timeout;

  /**
   * @param root returns the user as whom the server itself acts
   * @param limiter for large requests that are proposed at the same time; others wait
   * @param timeout how long they wait before they fail with TIMEOUT
   */
  public ProposalSubmitter(
      Proposals proposals,
      RequestIds ids,
      Access access,
      Supplier<Identity> root,
      int maxRequestBytes,
      MemoryLimiter limiter,
      Duration timeout) {
    this.proposals = proposals;
    this.ids = ids;
    this.access = access;
    this.root = root;
    this.maxRequestBytes = maxRequestBytes;
    this.limiter = limiter;
    this.timeout = timeout;
  }

  /**
   * Commits {@code request}, in the name of the current call's user. {@code answer} makes the
   * result from the store's response and the main revision right after it. It runs on the apply
   * thread.
   */
  public <R extends Message, A> CompletableFuture<A> submit(
      InternalRaftRequest.Builder request, Class<R> response, BiFunction<R, Long, A> answer) {
    return submitAs(access.user(), request, response, answer);
  }

  /** The same in the name of {@code user}. */
  public <R extends Message, A> CompletableFuture<A> submitAs(
      Identity user,
      InternalRaftRequest.Builder request,
      Class<R> response,
      BiFunction<R, Long, A> answer) {
    return propose(request.setHeader(header(user)).build())
        .thenApply(applied -> answer.apply(response.cast(responseOf(applied)), applied.revision()));
  }

  /** Commits {@code request} in the name of the server itself, which may do everything. */
  public CompletableFuture<Message> submitOwn(InternalRaftRequest.Builder request) {
    return submitAs(root.get(), request, Message.class, (response, revision) -> response);
  }

  /** The same for requests that only a leader makes: see {@link Proposals#proposeAsLeader}. */
  public CompletableFuture<Message> submitAsLeader(InternalRaftRequest.Builder request) {
    return proposals
        .proposeAsLeader(request.setHeader(header(root.get())).build())
        .thenApply(ProposalSubmitter::responseOf);
  }

  private RequestHeader.Builder header(Identity user) {
    RequestHeader.Builder header = RequestHeader.newBuilder().setID(ids.next());
    user.writeTo(header);
    return header;
  }

  private CompletableFuture<ApplyResult> propose(InternalRaftRequest request) {
    int bytes = request.getSerializedSize();
    if (bytes > maxRequestBytes) {
      throw new StoreException(ErrorCode.REQUEST_TOO_LARGE);
    }
    return bytes > MemoryLimiter.SMALL_BYTES
        ? proposeLarge(request, bytes)
        : proposals.propose(request);
  }

  private CompletableFuture<ApplyResult> proposeLarge(InternalRaftRequest request, int bytes) {
    CompletableFuture<Void> turn = limiter.enter(bytes);
    if (!turn.isDone()) {
      turn.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
    return turn.handle((in, late) -> late)
        .thenCompose(
            late ->
                late == null
                    ? proposals
                        .propose(request)
                        .whenComplete((applied, failure) -> limiter.release(bytes))
                    : CompletableFuture.failedFuture(new StoreException(ErrorCode.TIMEOUT)));
  }

  private static Message responseOf(ApplyResult applied) {
    return applied
        .response()
        .orElseThrow(
            () ->
                applied
                    .refusal()
                    .orElseThrow(
                        // The request was applied before this member could receive the result.
                        () -> new StoreException(ErrorCode.TIMEOUT)));
  }
}
