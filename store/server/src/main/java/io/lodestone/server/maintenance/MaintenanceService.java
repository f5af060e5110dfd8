package io.lodestone.server.maintenance;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmRequest.AlarmAction;
import io.lodestone.api.etcdserverpb.AlarmResponse;
import io.lodestone.api.etcdserverpb.DefragmentRequest;
import io.lodestone.api.etcdserverpb.DefragmentResponse;
import io.lodestone.api.etcdserverpb.DowngradeInfo;
import io.lodestone.api.etcdserverpb.DowngradeRequest;
import io.lodestone.api.etcdserverpb.DowngradeResponse;
import io.lodestone.api.etcdserverpb.HashKVRequest;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.api.etcdserverpb.HashRequest;
import io.lodestone.api.etcdserverpb.HashResponse;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.MoveLeaderRequest;
import io.lodestone.api.etcdserverpb.MoveLeaderResponse;
import io.lodestone.api.etcdserverpb.SnapshotRequest;
import io.lodestone.api.etcdserverpb.SnapshotResponse;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.etcdfile.db.BackendHash;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineView;
import io.lodestone.revisions.digest.HashKv;
import io.lodestone.server.call.Access;
import io.lodestone.server.call.ResponseHeaders;
import io.lodestone.server.call.UnaryResponses;
import io.lodestone.server.cluster.Membership;
import io.lodestone.server.metrics.MaintenanceMetrics;
import io.lodestone.server.metrics.MaintenanceMetrics.Measured;
import io.lodestone.server.proposal.ProposalSubmitter;
import io.lodestone.server.proposal.Proposals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * etcd's Maintenance service. Long operations run on the thread pool {@code background}, which has
 * a bounded queue. Thread-safe; never blocks.
 */
public final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
  private final Engine engine;
  private final ProposalSubmitter submitter;
  private final Proposals proposals;
  private final Membership membership;
  private final Snapshots snapshots;
  private final Access access;
  private final ResponseHeaders headers;
  private final MaintenanceMetrics metrics;
  private final Executor background;
  private final long quotaBytes;

  public MaintenanceService(
      Engine engine,
      ProposalSubmitter submitter,
      Proposals proposals,
      Membership membership,
      Snapshots snapshots,
      Access access,
      ResponseHeaders headers,
      MaintenanceMetrics metrics,
      Executor background,
      long quotaBytes) {
    this.quotaBytes = quotaBytes;
    this.engine = engine;
    this.submitter = submitter;
    this.proposals = proposals;
    this.membership = membership;
    this.snapshots = snapshots;
    this.access = access;
    this.headers = headers;
    this.metrics = metrics;
    this.background = background;
  }

  @Override
  public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> out) {
    UnaryResponses.sendFrom(
        out,
        () -> {
          if (request.getAction() == AlarmAction.GET) {
            access.requireUser();
          } else {
            access.requireAdmin();
          }
          return submitter.submit(
              InternalRaftRequest.newBuilder().setAlarm(request),
              AlarmResponse.class,
              (response, revision) -> response.toBuilder().setHeader(headers.at(revision)).build());
        });
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusResponse> out) {
    UnaryResponses.sendNow(
        out,
        () -> {
          access.requireAdmin();
          return status();
        });
  }

  private StatusResponse status() {
    StatusResponse.Builder status =
        StatusResponse.newBuilder()
            .setHeader(headers.now())
            .setVersion(ReportedVersion.SERVER)
            .setDbSize(engine.sizeBytes())
            .setDbSizeInUse(engine.sizeInUseBytes())
            .setLeader(proposals.leader())
            .setRaftIndex(proposals.committedIndex())
            .setRaftTerm(proposals.term())
            .setRaftAppliedIndex(proposals.appliedIndex())
            .setIsLearner(proposals.learns())
            .setStorageVersion(ReportedVersion.STORAGE)
            .setDbSizeQuota(quotaBytes)
            .setDowngradeInfo(DowngradeInfo.getDefaultInstance());
    if (proposals.leader() == 0) {
      status.addErrors(ErrorCode.NO_LEADER.text());
    }
    engine.alarms().raised().forEach(alarm -> status.addErrors(text(alarm)));
    return status.build();
  }

  /**
   * The alarm as Go prints the message: without the fields that are zero, and with a blank after
   * each field.
   */
  private static String text(AlarmMember alarm) {
    String member =
        alarm.getMemberID() == 0
            ? ""
            : "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " ";
    return member + "alarm:" + alarm.getAlarm() + " ";
  }

  @Override
  public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> out) {
    inBackground(
        out,
        metrics::defragmentation,
        () -> {
          engine.defragment();
          return DefragmentResponse.getDefaultInstance();
        });
  }

  @Override
  public void hash(HashRequest request, StreamObserver<HashResponse> out) {
    inBackground(out, metrics::hash, () -> snapshots.with(this::hashOf));
  }

  /** The hash of the database in a snapshot file, since etcd hashes its database. */
  private HashResponse hashOf(Path file, long revision) throws IOException {
    try (EtcdDatabase database = EtcdDatabase.open(file)) {
      return HashResponse.newBuilder()
          .setHeader(headers.at(revision))
          .setHash((int) BackendHash.ETCD_3_5.of(database))
          .build();
    }
  }

  @Override
  public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> out) {
    inBackground(
        out,
        metrics::revisionHash,
        () -> {
          try (EngineView view = engine.view()) {
            HashKv hash = view.hashKv(request.getRevision());
            return HashKVResponse.newBuilder()
                .setHeader(headers.at(view.revision()))
                .setHash(hash.hash())
                .setCompactRevision(hash.compactRevision())
                .setHashRevision(hash.revision())
                .build();
          }
        });
  }

  @Override
  public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> out) {
    ServerCallStreamObserver<SnapshotResponse> stream =
        (ServerCallStreamObserver<SnapshotResponse>) out;
    try {
      requireAdminUnmapped();
      SnapshotSender sender = new SnapshotSender(stream);
      background.execute(() -> send(sender, stream));
    } catch (RejectedExecutionException e) {
      UnaryResponses.fail(out, new StoreException(ErrorCode.TOO_MANY_REQUESTS));
    } catch (RuntimeException e) {
      UnaryResponses.fail(out, e);
    }
  }

  private void send(SnapshotSender sender, ServerCallStreamObserver<SnapshotResponse> out) {
    Measured measured = metrics.snapshot();
    try {
      snapshots.with(
          (file, revision) -> {
            sender.send(file, headers.at(revision));
            return revision;
          });
    } catch (IOException | RuntimeException e) {
      UnaryResponses.fail(out, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      UnaryResponses.fail(out, new StoreException(ErrorCode.STOPPED));
    } finally {
      measured.end();
    }
  }

  /**
   * Hands over leadership. The only member of a cluster can hand over only to itself, which changes
   * nothing.
   */
  @Override
  public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> out) {
    UnaryResponses.sendFrom(
        out,
        () -> {
          access.requireAdmin();
          if (proposals.leader() != headers.memberId()) {
            throw new StoreException(ErrorCode.NOT_LEADER);
          }
          if (!isVoter(request.getTargetID())) {
            throw new StoreException(ErrorCode.BAD_LEADER_TRANSFEREE);
          }
          return proposals
              .transferLeadership(request.getTargetID())
              .thenApply(done -> MoveLeaderResponse.getDefaultInstance());
        });
  }

  private boolean isVoter(long id) {
    return membership.members().stream()
        .anyMatch(member -> member.getID() == id && !member.getIsLearner());
  }

  @Override
  public void downgrade(DowngradeRequest request, StreamObserver<DowngradeResponse> out) {
    UnaryResponses.sendNow(
        out,
        () -> {
          access.requireAdmin();
          return Downgrades.answer(request).setHeader(headers.now()).build();
        });
  }

  /**
   * Fails unless the user has the root role. The methods that call this return auth errors without
   * a status, as in etcd.
   */
  private void requireAdminUnmapped() {
    try {
      access.requireAdmin();
    } catch (StoreException e) {
      throw Status.UNKNOWN
          .withDescription(e.getMessage().replace("etcdserver: ", "auth: "))
          .withCause(e)
          .asRuntimeException();
    }
  }

  private interface Work<T> {
    T run() throws IOException, InterruptedException;
  }

  /** Runs {@code work} in the background, for administrators only. */
  private <T> void inBackground(StreamObserver<T> out, Supplier<Measured> measure, Work<T> work) {
    UnaryResponses.sendFrom(
        out,
        () -> {
          requireAdminUnmapped();
          try {
            return CompletableFuture.supplyAsync(() -> run(measure.get(), work), background);
          } catch (RejectedExecutionException e) {
            throw new StoreException(
                ErrorCode.TOO_MANY_REQUESTS, ErrorCode.TOO_MANY_REQUESTS.text(), "", e);
          }
        });
  }

  private static <T> T run(Measured measured, Work<T> work) {
    try {
      return work.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException(ErrorCode.STOPPED, ErrorCode.STOPPED.text(), "", e);
    } finally {
      measured.end();
    }
  }
}
