package io.lodestone.repository.owner;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.LineageOwner;
import io.lodestone.repository.remedy.RepositoryRemedy;
import org.jspecify.annotations.NullMarked;

/** Reports that the lineage with a cluster's id is the backup of another cluster. */
@NullMarked
public final class ForeignBackupException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  ForeignBackupException(ConfiguredCluster cluster, Lineage lineage, LineageOwner owner) {
    super(
        cluster.describe()
            + " is not backed up: lineage "
            + lineage
            + " belongs to "
            + owner.describe()
            + ". They have the same cluster id, as etcd's default flags give, but no common history was found",
        "give this cluster a repository of its own; another prefix in the same bucket is enough");
    remediedBy(RepositoryRemedy.CONFIRM_SAME_CLUSTER);
  }
}
