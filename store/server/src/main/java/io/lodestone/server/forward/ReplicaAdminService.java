package io.lodestone.server.forward;

import io.grpc.stub.StreamObserver;
import io.lodestone.api.replicapb.CompareHoldersRequest;
import io.lodestone.api.replicapb.PauseRequest;
import io.lodestone.api.replicapb.PromoteRequest;
import io.lodestone.api.replicapb.ReplicaAdminGrpc;
import io.lodestone.api.replicapb.ReplicaResponse;
import io.lodestone.api.replicapb.ReplicaStatusRequest;
import io.lodestone.api.replicapb.ResumeRequest;
import io.lodestone.api.replicapb.RollForwardRequest;
import io.lodestone.server.call.Access;
import io.lodestone.server.call.UnaryResponses;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Serves the calls that control a replica. They need the root role. Thread-safe; never blocks. */
@NullMarked
public final class ReplicaAdminService extends ReplicaAdminGrpc.ReplicaAdminImplBase {
  /** Carries the calls out. Thread-safe; never blocks. */
  public interface Commands {
    ReplicaResponse status();

    CompletableFuture<ReplicaResponse> pause();

    CompletableFuture<ReplicaResponse> resume();

    CompletableFuture<ReplicaResponse> rollForward(RollForwardRequest request);

    /** By default, the response does not tell. */
    default CompletableFuture<ReplicaResponse> compareHolders(CompareHoldersRequest request) {
      return CompletableFuture.completedFuture(status());
    }

    CompletableFuture<ReplicaResponse> promote(PromoteRequest request);
  }

  private final Commands commands;
  private final Access access;

  public ReplicaAdminService(Commands commands, Access access) {
    this.commands = commands;
    this.access = access;
  }

  @Override
  public void status(ReplicaStatusRequest request, StreamObserver<ReplicaResponse> out) {
    asAdmin(out, () -> CompletableFuture.completedFuture(commands.status()));
  }

  @Override
  public void pause(PauseRequest request, StreamObserver<ReplicaResponse> out) {
    asAdmin(out, commands::pause);
  }

  @Override
  public void resume(ResumeRequest request, StreamObserver<ReplicaResponse> out) {
    asAdmin(out, commands::resume);
  }

  @Override
  public void rollForward(RollForwardRequest request, StreamObserver<ReplicaResponse> out) {
    asAdmin(out, () -> commands.rollForward(request));
  }

  @Override
  public void promote(PromoteRequest request, StreamObserver<ReplicaResponse> out) {
    asAdmin(out, () -> commands.promote(request));
  }

  @Override
  public void compareHolders(CompareHoldersRequest request, StreamObserver<ReplicaResponse> out) {
    asAdmin(out, () -> commands.compareHolders(request));
  }

  private void asAdmin(
      StreamObserver<ReplicaResponse> out, Supplier<CompletableFuture<ReplicaResponse>> command) {
    UnaryResponses.sendFrom(
        out,
        () -> {
          access.requireAdmin();
          return command.get();
        });
  }
}
