package io.lodestone.replica;

import io.lodestone.api.Consent;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.members.MemberChanges;
import io.lodestone.replica.remedy.ReplicaRemedy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * Removes a replica that runs as a Raft learner from its source cluster. The replica's data stay.
 * If the replica starts again, it joins as a new member and continues from these data.
 */
@NullMarked
public record LearnerRemoval(EtcdConnection source, Path dataDir)
    implements Operation<LearnerRemoval.Planned, Long> {
  /** The member that will be removed. Its id is never used again. */
  public record Planned(Target.Cluster cluster, long memberId) implements Plan {
    @Override
    public List<Target> targets() {
      return List.of(cluster);
    }
  }

  @Override
  public Planned plan() throws IOException {
    OptionalLong id = ReplicaDirectory.memberId(dataDir);
    if (id.isEmpty()) {
      throw new LodestoneException(
              dataDir + " holds no replica that is a learner of a cluster",
              "name the data directory of a replica that runs, or ran, as a Raft learner")
          .remediedBy(ReplicaRemedy.DATA_DIR);
    }
    ReplicaDirectory.requireCluster(dataDir, source.clusterId());
    return new Planned(source.target(), id.getAsLong());
  }

  /** Returns the member's id. If the replica is running, it ends by itself. */
  @Override
  public Long act(Planned plan, Consent consent) throws IOException {
    source.require(plan.cluster());
    MemberChanges.of(source).remove(plan.memberId());
    ReplicaDirectory.removeMember(dataDir, plan.cluster().id());
    return plan.memberId();
  }

  /** The cluster has committed the removal when it answers. */
  @Override
  public List<Shortfall> prove(Planned plan, Long removed) {
    return List.of();
  }
}
