package io.lodestone.server.kv;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.CompactionRequest;
import io.lodestone.api.etcdserverpb.CompactionResponse;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.DeleteRangeResponse;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.RangeStreamResponse;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.ports.call.EncodedMarshaller;
import io.lodestone.ports.call.ReadOnlyTxns;
import io.lodestone.server.call.Access;
import io.lodestone.server.call.ResponseHeaders;
import io.lodestone.server.call.UnaryResponses;
import io.lodestone.server.proposal.ProposalSubmitter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** etcd's KV service. Thread-safe; never blocks. */
public final class KvService implements KVGrpc.AsyncService, BindableService {
  private final ProposalSubmitter submitter;
  private final RangeReads reads;
  private final ResponseMemoryLimit answers;
  private final ResponseSizeGuard proposedAnswers;
  private final Quota quota;
  private final Access access;
  private final ResponseHeaders headers;
  private final int maxTxnOps;
  private final LongFunction<CompletableFuture<Void>> compacted;

  /**
   * @param maxTxnOps {@code --max-txn-ops}
   * @param compacted completes once a compaction up to a revision has ended
   */
  public KvService(
      ProposalSubmitter submitter,
      RangeReads reads,
      ResponseMemoryLimit answers,
      ResponseSizeGuard proposedAnswers,
      Quota quota,
      Access access,
      ResponseHeaders headers,
      int maxTxnOps,
      LongFunction<CompletableFuture<Void>> compacted) {
    this.submitter = submitter;
    this.reads = reads;
    this.answers = answers;
    this.proposedAnswers = proposedAnswers;
    this.quota = quota;
    this.access = access;
    this.headers = headers;
    this.maxTxnOps = maxTxnOps;
    this.compacted = compacted;
  }

  /**
   * Binds the service like the generated code, but responds to ranges with keys that are encoded
   * already.
   */
  @Override
  public ServerServiceDefinition bindService() {
    ServerServiceDefinition generated = KVGrpc.bindService(this);
    ServerMethodDefinition<RangeRequest, RangeAnswer> range =
        ServerMethodDefinition.create(
            encoded(KVGrpc.getRangeMethod()), ServerCalls.asyncUnaryCall(this::answerRange));
    List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
    for (ServerMethodDefinition<?, ?> method : generated.getMethods()) {
      methods.add(method.getMethodDescriptor().equals(KVGrpc.getRangeMethod()) ? range : method);
    }
    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(KVGrpc.SERVICE_NAME)
            .setSchemaDescriptor(generated.getServiceDescriptor().getSchemaDescriptor());
    methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
    ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(descriptor.build());
    methods.forEach(service::addMethod);
    return ServerInterceptors.intercept(service.build(), new OverdueResponses.Interceptor());
  }

  private static MethodDescriptor<RangeRequest, RangeAnswer> encoded(
      MethodDescriptor<RangeRequest, RangeResponse> generated) {
    return generated.toBuilder(
            generated.getRequestMarshaller(), new EncodedMarshaller<>(RangeAnswer::parse))
        .build();
  }

  private void answerRange(RangeRequest request, StreamObserver<RangeAnswer> out) {
    answers.sendFrom(
        out,
        RangeAnswer::sizeBytes,
        () -> {
          RequestChecks.check(request);
          return reads.range(request);
        });
  }

  @Override
  public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> out) {
    try {
      RequestChecks.check(request);
      new RangeStreamCall(request, out, reads, answers).start();
    } catch (StoreException | StatusRuntimeException e) {
      UnaryResponses.fail(out, e);
    }
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> out) {
    answers.sendOnEventLoop(
        out,
        () -> {
          quota.require(request.getKey().size() + request.getValue().size());
          RequestChecks.check(request);
          return submitter.submit(
              InternalRaftRequest.newBuilder().setPut(request),
              PutResponse.class,
              (response, revision) -> response.toBuilder().setHeader(headers.at(revision)).build());
        });
  }

  @Override
  public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> out) {
    answers.sendOnEventLoop(
        out,
        () -> {
          RequestChecks.check(request);
          return proposedAnswers.whenAdmitted(
              request,
              () ->
                  submitter.submit(
                      InternalRaftRequest.newBuilder().setDeleteRange(request),
                      DeleteRangeResponse.class,
                      (response, revision) ->
                          response.toBuilder().setHeader(headers.at(revision)).build()));
        });
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> out) {
    if (ReadOnlyTxns.isReadOnly(request)) {
      answers.sendFrom(
          out,
          () -> {
            check(request);
            return reads.txn(request);
          });
      return;
    }
    answers.sendOnEventLoop(
        out,
        () -> {
          check(request);
          return proposedAnswers.whenAdmitted(
              request,
              () ->
                  submitter.submit(
                      InternalRaftRequest.newBuilder().setTxn(request),
                      TxnResponse.class,
                      (response, revision) ->
                          response.toBuilder().setHeader(headers.at(revision)).build()));
        });
  }

  private void check(TxnRequest request) {
    quota.require(request);
    RequestChecks.check(request, maxTxnOps);
  }

  /**
   * Delays the response to a physical compaction until the old versions are deleted from the disk.
   */
  private CompletableFuture<CompactionResponse> whenRemoved(
      CompactionRequest request, CompactionResponse response) {
    return request.getPhysical()
        ? compacted.apply(request.getRevision()).thenApply(done -> response)
        : CompletableFuture.completedFuture(response);
  }

  @Override
  public void compact(CompactionRequest request, StreamObserver<CompactionResponse> out) {
    UnaryResponses.sendFrom(
        out,
        () -> {
          access.requireAdmin();
          return submitter
              .submit(
                  InternalRaftRequest.newBuilder().setCompaction(request),
                  CompactionResponse.class,
                  (response, revision) ->
                      response.toBuilder().setHeader(headers.at(revision)).build())
              .thenCompose(response -> whenRemoved(request, response));
        });
  }
}
