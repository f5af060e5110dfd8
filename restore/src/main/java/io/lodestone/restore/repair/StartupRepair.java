package io.lodestone.restore.repair;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.Consent;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.peers.MemberLogin;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.recover.RecoverySource;
import io.lodestone.restore.state.StateDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks a member's data before etcd starts, and repairs them if the {@link RepairDecision} says
 * so. etcd may start when {@link #run} returns, and must not if it fails after {@link
 * RecoveryListener#startBlocked}.
 *
 * <pre>{@code
 * StartupRepair.ofUnit(Machine.local(), Optional.empty())
 *     .run(() -> RecoverySource.repository("s3://backups/prod", keyset, Optional.empty()), listener);
 * }</pre>
 *
 * <p>A repair that was interrupted is never continued, since the next start may be days later. That
 * start puts the old data back, and decides again. Used once.
 */
public final class StartupRepair {
  private final RepairJob job;

  /**
   * Supplies what only a repair needs, so that sound data depend on no key, password or network.
   */
  public interface Access {
    /** Returns the repository. The repair closes it. */
    RecoverySource backup() throws IOException;

    /** Returns the login for changing the cluster's members. */
    default MemberLogin login() {
      return MemberLogin.NONE;
    }
  }

  /**
   * What was done.
   *
   * @param detail what was found, and for a repair also what was lost
   */
  public record Result(RepairDecision action, String detail) {}

  private StartupRepair(RepairJob job) {
    this.job = job;
  }

  /**
   * For etcd as a systemd unit. Runs as root.
   *
   * @param unit its name, if the machine has several members
   */
  public static StartupRepair ofUnit(Machine machine, Optional<String> unit)
      throws IOException, InterruptedException {
    return new StartupRepair(RepairJob.ofUnit(machine, unit));
  }

  /**
   * For an init container with the user, the volumes and the {@code ETCD_*} variables of etcd's.
   */
  public static StartupRepair ofContainer(Machine machine, Map<String, String> variables)
      throws IOException, InterruptedException {
    return new StartupRepair(RepairJob.ofContainer(machine, variables));
  }

  /** Returns the directory in which a machine keeps the journals of its repairs. */
  public static Path stateDirectory(Machine machine) {
    return machine.resolve(StateDirectory.PATH);
  }

  /**
   * Fails with a hint if a repair would be refused whatever the data are. Changes nothing, and may
   * be called while etcd runs.
   */
  public void requireUsable() throws IOException, InterruptedException {
    job.requireUsable();
  }

  /** Fails with a hint if a person has to decide. Old data are never deleted. */
  @CanIgnoreReturnValue
  public Result run(Access access, RecoveryListener listener)
      throws IOException, InterruptedException {
    return using(access, listener).run(Consent.NONE).result();
  }

  /**
   * Returns {@link #run} as an operation. Its plan names only the data directory, since the repair
   * decides under the machine's lock, and refuses whatever would need a person's consent.
   */
  public Operation<Plan, Result> using(Access access, RecoveryListener listener) {
    return new Operation<>() {
      @Override
      public Plan plan() {
        return new Plan.Simple(job.target());
      }

      @Override
      public Result act(Plan plan, Consent consent) throws IOException, InterruptedException {
        return job.run(access, listener);
      }

      /** Returns none: the data are checked again before the repair ends, and etcd may start. */
      @Override
      public List<Shortfall> prove(Plan plan, Result result) {
        return List.of();
      }
    };
  }
}
