package io.lodestone.replica;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.EtcdConnection;
import io.lodestone.replica.remedy.ReplicaRemedy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * Removes a replica that runs as a Raft learner from its source cluster. The replica's data stay.
 * If the replica starts again, it joins as a new member and continues from these data. Stateless.
 */
public final class LearnerRemoval {
  private LearnerRemoval() {}

  /**
   * Removes the replica in {@code dataDir} from its cluster. If it is running, it ends by itself.
   * Returns its member id, which is never used again.
   */
  public static long leave(EtcdConnection source, Path dataDir) throws IOException {
    OptionalLong id = ReplicaDirectory.memberId(dataDir);
    if (id.isEmpty()) {
      throw new LodestoneException(
              dataDir + " holds no replica that is a learner of a cluster",
              "name the data directory of a replica that runs, or ran, as a Raft learner")
          .remediedBy(ReplicaRemedy.DATA_DIR);
    }
    ReplicaDirectory.requireCluster(dataDir, source.clusterId());
    LearnerMembership.remove(source, id.getAsLong());
    ReplicaDirectory.removeMember(dataDir, source.clusterId());
    return id.getAsLong();
  }
}
