package io.lodestone.server.forward;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.log.ApplyResult;
import io.lodestone.server.proposal.Proposals;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Implements {@link io.lodestone.server.proposal.Proposals} for a replica. Like a learner, a
 * replica cannot propose anything. It only reports how far it has applied its source's changes.
 * Thread-safe.
 */
public final class SourceProposals implements Proposals {
  private final Optional<SourceCluster> source;
  private final long replicaId;
  private final Engine engine;

  public SourceProposals(ReplicaSource source, Engine engine, long replicaId) {
    this.source = source.cluster();
    this.replicaId = replicaId;
    this.engine = engine;
  }

  @Override
  public CompletableFuture<ApplyResult> propose(InternalRaftRequest request) {
    return CompletableFuture.failedFuture(new StoreException(ErrorCode.NOT_SUPPORTED_FOR_LEARNER));
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    return source
        .map(SourceCluster::readBarrier)
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  @Override
  public long term() {
    return source.map(SourceCluster::term).orElse(1L);
  }

  /** A copy from a repository needs no leader. It names itself, so that health checks pass. */
  @Override
  public long leader() {
    return source.map(SourceCluster::leader).orElse(replicaId);
  }

  @Override
  public boolean leads() {
    return false;
  }

  @Override
  public boolean learns() {
    return true;
  }

  @Override
  public CompletableFuture<Void> transferLeadership(long id) {
    return CompletableFuture.failedFuture(new StoreException(ErrorCode.NOT_LEADER));
  }

  @Override
  public long pending() {
    return 0;
  }

  @Override
  public long failed() {
    return 0;
  }

  @Override
  public long committedIndex() {
    return engine.appliedIndex();
  }

  @Override
  public long appliedIndex() {
    return engine.appliedIndex();
  }
}
