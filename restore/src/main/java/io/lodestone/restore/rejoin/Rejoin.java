package io.lodestone.restore.rejoin;

import com.google.common.base.Preconditions;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.Consent;
import io.lodestone.api.Operation;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.restore.recover.RecoveryOverview;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Replaces one lost, corrupt or diverged member of a cluster that still has a quorum. The member
 * gets its data from the leader as a learner, so no write is lost and no backup is needed.
 *
 * <pre>{@code
 * try (Recovery recovery = Recovery.from(RecoverySource.survivor());
 *     Rejoin rejoin = recovery.rejoin(List.of())) {
 *   Rejoin.Plan plan = rejoin.plan(); // stops and moves nothing
 *   rejoin.run();
 * }
 * }</pre>
 *
 * <p>After a failure or a kill, the same calls continue. Confined to one thread.
 */
public final class Rejoin implements Operation<Rejoin.Plan, Rejoin.Result>, AutoCloseable {
  private final RejoinJob job;

  /** The steps of a rejoin. */
  public enum Step {
    STOP,
    REMOVE,
    ADD,
    REPLACE,
    START,
    COMPARE,
    PROMOTE,
    FINISH
  }

  /**
   * What a rejoin will do. Ids are in hex.
   *
   * @param voters the client URLs of the members that keep serving
   * @param oldId the member that is removed; empty if the cluster no longer lists it
   */
  public record Plan(
      RecoveryOverview.Origin origin,
      RecoveryOverview.Host host,
      String clusterId,
      List<String> voters,
      Optional<String> oldId)
      implements io.lodestone.api.Plan {
    @Override
    public List<Target> targets() {
      return origin == RecoveryOverview.Origin.FINISHED
          ? List.of()
          : List.of(new Target.Cluster(Long.parseUnsignedLong(clusterId, 16)), host.target());
    }
  }

  /**
   * The new voter.
   *
   * @param hashKv the hash that it shared with another voter, as etcdctl prints it
   * @param aside the directory with the old data
   */
  public record Result(String memberId, long hashKv, String aside) {}

  public Rejoin(RejoinJob job) {
    this.job = job;
  }

  /**
   * Returns what {@link #run} will do. Fails unless all other voters run and have the same data.
   */
  @Override
  public Plan plan() throws IOException, InterruptedException {
    return job.plan();
  }

  /**
   * Carries out the {@link #plan}. When this returns, the member votes and its API server is ready.
   */
  @CanIgnoreReturnValue
  public Result run() throws IOException, InterruptedException {
    return run(Consent.NONE).result();
  }

  @Override
  public Result act(Plan plan, Consent consent) throws IOException, InterruptedException {
    Preconditions.checkArgument(plan.equals(plan()), "this is not the rejoin's current plan");
    return job.run();
  }

  @Override
  public List<Shortfall> prove(Plan plan, Result result) {
    return shortfalls();
  }

  /** Returns what {@link #run} has left undone, such as an agent that does not start. */
  public List<Shortfall> shortfalls() {
    return job.shortfalls();
  }

  @Override
  public void close() throws IOException {
    job.close();
  }
}
