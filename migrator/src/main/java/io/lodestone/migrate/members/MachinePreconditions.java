package io.lodestone.migrate.members;

import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.Machines;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.journal.MachineChange;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Asks each planned change of a machine what the run asks before it makes that change. */
@NullMarked
public final class MachinePreconditions {
  private MachinePreconditions() {}

  /** Returns the machines' own checks, and a problem for each change that would be refused. */
  static List<PreflightCheck> withChecks(Machines machines)
      throws IOException, InterruptedException {
    Set<PreflightCheck> checks = new LinkedHashSet<>(machines.check());
    checks.addAll(problems(machines));
    return List.copyOf(checks);
  }

  public static List<PreflightCheck> problems(Machines machines)
      throws IOException, InterruptedException {
    Set<PreflightCheck> problems = new LinkedHashSet<>();
    for (MachineChange change : machines.plan()) {
      try {
        String unused = machines.stateBefore(change);
      } catch (LodestoneException e) {
        problems.add(PreflightCheck.problem(subject(change.kind()), e));
      }
    }
    return List.copyOf(problems);
  }

  private static String subject(MachineChange.Kind kind) {
    return switch (kind) {
      case START_MEMBER, WRITE_FINAL_MEMBERS -> "new member";
      case START_AGENT, MOVE_AGENT -> "backup";
      case MOVE_API_SERVER, UPDATE_KUBEADM_CONFIG -> "API servers";
      case DISABLE_REPAIR, ENABLE_REPAIR -> "repair";
      case RETIRE_MEMBER -> "old members";
    };
  }
}
