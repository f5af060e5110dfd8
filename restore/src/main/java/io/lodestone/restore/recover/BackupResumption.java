package io.lodestone.restore.recover;

import com.google.common.collect.Comparators;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Shortfall;
import io.lodestone.concurrent.Deadline;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.plan.MachinePlan;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.plan.RecoveryShortfalls;
import io.lodestone.restore.recover.RecoveryOutcome.Backup;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Protects a recovered cluster again: starts its agents, installs its automatic repair, and waits
 * until the backup has it. The cluster is back by then, so each failure is a shortfall. Acts once.
 * Confined to one thread.
 */
@NullMarked
final class BackupResumption {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** The recovery of another machine may be about to start its agent. */
  private static final Duration AGENT_START = Duration.ofSeconds(20);

  private final RecoveryHosts hosts;
  private final RecoveryOptions options;
  private final RecoveryOverview overview;
  private final RecoverySource source;
  private final CopyCheck copy;
  private final List<Shortfall> shortfalls = new ArrayList<>();

  BackupResumption(
      RecoveryHosts hosts,
      RecoveryOptions options,
      RecoveryPlanner.Planned planned,
      CopyCheck copy) {
    this.copy = copy;
    this.hosts = hosts;
    this.options = options;
    this.overview = planned.overview();
    this.source = planned.source();
  }

  RecoveryOutcome run() throws IOException, InterruptedException {
    Backup backup = resume();
    return new RecoveryOutcome(backup, shortfalls);
  }

  private Backup resume() throws IOException, InterruptedException {
    if (!options.restoresAgent) {
      return runsAgent() ? Backup.UNCHECKED : Backup.NO_AGENT;
    }
    if (mustLeaveBackupAlone()) {
      shortfalls.add(copy.shortfall());
      return Backup.NO_AGENT;
    }
    installRepairs();
    boolean hasAgent = startAgents() || runsAgent();
    if (source.history().isPresent()) {
      return awaitBackup(hasAgent);
    }
    if (hasAgent) {
      shortfalls.add(
          new Shortfall(
              "the cluster is back, but this recovery has no repository in which to check its backup",
              "check that the agent backs it up",
              RecoveryRemedy.CHECK_BACKUP));
    }
    return hasAgent ? Backup.UNCHECKED : Backup.NO_AGENT;
  }

  private boolean runsAgent() throws IOException {
    for (RecoveryHosts.Host host : hosts.all()) {
      if (host.steps().runsAgent()) {
        return true;
      }
    }
    return false;
  }

  /**
   * An agent that runs is not ours to hold back. Nor does one that was only stopped have to wait
   * for a repository that is away: it keeps the changes in its journal meanwhile.
   */
  private boolean mustLeaveBackupAlone() throws IOException, InterruptedException {
    if (runsAgent()) {
      return false;
    }
    copy.lookAgain();
    return switch (copy.original()) {
      case REPLACED -> false;
      case LIVES -> true;
      case UNKNOWN -> overview.hosts().stream().anyMatch(MachinePlan::restoresAgent);
    };
  }

  /** Returns whether any agent was started. */
  private boolean startAgents() throws InterruptedException {
    boolean any = false;
    for (int i = 0; i < hosts.all().size(); i++) {
      RecoveryHosts.Host host = hosts.all().get(i);
      try {
        boolean installs = overview.hosts().get(i).restoresAgent();
        if (installs) {
          host.steps().startAgent();
        }
        if (installs || host.steps().startStoppedAgent()) {
          options.listener.agentStarted(host.name());
          any = true;
        }
      } catch (IOException | LodestoneException e) {
        shortfalls.add(RecoveryShortfalls.agentNotStarted(host.name(), e));
      }
    }
    return any;
  }

  private void installRepairs() throws InterruptedException {
    for (int i = 0; i < hosts.all().size(); i++) {
      RecoveryHosts.Host host = hosts.all().get(i);
      try {
        if (overview.hosts().get(i).restoresRepair()) {
          host.steps().installRepair();
          options.listener.repairInstalled(host.name());
        }
      } catch (IOException | LodestoneException e) {
        shortfalls.add(RecoveryShortfalls.repairNotInstalled(host.name(), e));
      }
    }
  }

  private Backup awaitBackup(boolean hasAgent) throws InterruptedException {
    RecoveryPlan plan = overview.plan();
    Deadline deadline = deadlineAfter(TIMEOUT);
    Deadline others = deadlineAfter(overview.elsewhere().isEmpty() ? Duration.ZERO : AGENT_START);
    boolean waits = false;
    while (true) {
      String reason = "";
      try {
        // A store chooses its cluster id at its first start.
        long revision =
            source.backedUpSince(
                plan.madeAt(),
                id -> overview.recoversStores() || id == plan.cluster().clusterId().value());
        if (revision >= plan.newRevision()) {
          options.listener.backupResumed(revision);
          return Backup.RESUMED;
        }
      } catch (IOException | UncheckedIOException | LodestoneException e) {
        reason = " (" + FailureText.reason(e) + ")";
      }
      if (deadline.hasPassed()
          || (!hasAgent
              && others.hasPassed()
              && !source.history().orElseThrow().hasWriter(plan, hosts.time().now()))) {
        shortfalls.add(notBackedUp(hasAgent, reason));
        return hasAgent ? Backup.NOT_WRITING : Backup.NO_AGENT;
      }
      if (!waits) {
        options.listener.planning("waiting for the backup of the recovered cluster");
        waits = true;
      }
      hosts.time().sleep(Duration.ofSeconds(1));
    }
  }

  private Deadline deadlineAfter(Duration period) {
    return hosts.time().deadlineAfter(Comparators.min(period, options.quorumTimeout));
  }

  private Shortfall notBackedUp(boolean hasAgent, String reason) {
    String text = "the cluster is back, but it is NOT BACKED UP: ";
    if (hasAgent) {
      return new Shortfall(
          text + "its agent has stored nothing yet" + reason,
          "see 'journalctl -u " + AgentUnit.UNIT + "', and check the backup again",
          RecoveryRemedy.CHECK_BACKUP);
    }
    List<String> names = hosts.all().stream().map(RecoveryHosts.Host::name).toList();
    return new Shortfall(
        text + "no agent runs on " + String.join(", ", names) + reason,
        "start its agent again, wherever that ran, or install one",
        RecoveryRemedy.INSTALL_AGENT);
  }
}
