package io.lodestone.operator.client;

import io.lodestone.api.Consent;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.EtcdBackupStatus;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Runs a {@link StatefulSetSetup} as an operation. Confined to one thread. */
@NullMarked
public final class StatefulSetProtection
    implements Operation<StatefulSetProtection.Steps, BackupResource> {
  private final StatefulSetClient client;
  private final StatefulSetSetup.Options options;

  /**
   * What would be set up.
   *
   * @param isNew whether the backup and its Secrets would be created
   * @param restartNotes what the restart that adds automatic repair means for the cluster
   */
  public record Steps(String statefulSet, boolean isNew, List<String> restartNotes)
      implements Plan {
    @Override
    public List<Target> targets() {
      return List.of(new Target.Named("StatefulSet", statefulSet));
    }
  }

  public StatefulSetProtection(StatefulSetClient client, StatefulSetSetup.Options options) {
    this.client = client;
    this.options = options;
  }

  @Override
  public Steps plan() {
    StatefulSetSetup setup = StatefulSetSetup.of(client, options);
    return new Steps(client.name().toString(), setup.isNew(), setup.restartWarnings());
  }

  @Override
  public BackupResource act(Steps steps, Consent consent) throws IOException, InterruptedException {
    StatefulSetSetup setup = StatefulSetSetup.of(client, options);
    if (setup.isNew() != steps.isNew()) {
      throw new LodestoneException(
          "the EtcdBackup of " + client.name() + " was created or deleted meanwhile",
          "run this again");
    }
    return setup.run();
  }

  /** The setup has awaited the first drill. What remains is the verdict on the whole backup. */
  @Override
  public List<Shortfall> prove(Steps steps, BackupResource backup) {
    return Conditions.unmet(backup).stream()
        .filter(
            one ->
                one.getType().equals(EtcdBackupStatus.RESTORABLE)
                    && one.getStatus().equals("False"))
        .map(one -> Conditions.remark(one.getMessage()))
        .map(remark -> new Shortfall(remark.text(), remark.hint()))
        .toList();
  }
}
