package io.lodestone.cli.recover;

import io.lodestone.api.FailureText;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Remedy;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.backup.notify.RepairReports;
import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.cli.process.StartGuard;
import io.lodestone.cli.run.Runner;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.peers.MemberLogin;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RejoinStep;
import io.lodestone.restore.recover.RecoverySource;
import io.lodestone.restore.repair.RepairListener;
import io.lodestone.restore.repair.RepairNote;
import io.lodestone.restore.repair.StartupRepair;
import io.lodestone.restore.settings.AgentSettings;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Implements {@code recover --if-needed}. Takes the login and the receivers from the agent's
 * settings.
 */
record RepairBeforeStart(
    CommandSpec command, MachineOptions machines, StartupRepair.Access repository)
    implements StartupRepair.Access, RepairListener {

  Ending run(OutputOption output) throws IOException, InterruptedException {
    StartupRepair repair =
        isContainer()
            ? StartupRepair.ofContainer(
                Machine.local(), Program.of(command).settingsLocation().environment())
            : StartupRepair.ofUnit(Machine.local(), machines.installation());
    return Runner.of(command)
        .run(repair.using(this, this), (plan, outcome) -> output.print(describe(outcome.result())));
  }

  private static Report describe(StartupRepair.Result result) {
    return new Report()
        .fact("action", result.action().name().toLowerCase(Locale.ROOT).replace('_', '-'))
        .fact("detail", result.detail());
  }

  @Override
  public RecoverySource backup() throws IOException {
    return repository.backup();
  }

  @Override
  public MemberLogin login() {
    return machines.login(Program.of(command).access(), this::warning);
  }

  @Override
  public void repaired(RepairNote note) {
    send(note);
  }

  @Override
  public void startBlocked() {
    StartGuard.blockStart();
  }

  @Override
  public void startFailing(RepairNote note, List<? extends Remedy> remedies) {
    send(new RepairNote(note.at(), Hints.of(note.text(), remedies)));
  }

  @Override
  public void advice(String text, List<? extends Remedy> remedies) {
    warning(Hints.of(text, remedies));
  }

  private void send(RepairNote note) {
    report(
        reports -> {
          List<String> failed = reports.send(note);
          if (!isContainer()) {
            reports.keep(note, failed);
          }
        });
  }

  @Override
  public void repairNotRecorded(RepairNote note) {
    if (!isContainer()) {
      report(reports -> reports.keepForRepository(note));
    }
  }

  /** A container has no agent that could deliver a report later. */
  private boolean isContainer() {
    return machines.installation().equals(Optional.of("container"));
  }

  private interface Reporting {
    void to(RepairReports reports) throws IOException, InterruptedException;
  }

  /** A failure to report must not keep etcd from starting. */
  private void report(Reporting reporting) {
    AccessResolver access = Program.of(command).access();
    Optional<AgentSettings.Cluster> cluster = access.cluster();
    try {
      if (cluster.isPresent()) {
        reporting.to(
            new RepairReports(
                Machine.local(),
                cluster.get().name(),
                ClusterValues.notifications(cluster.get(), access.agentVariables())));
      }
    } catch (IOException | LodestoneException e) {
      warning("cannot report the repair: " + FailureText.of(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void step(RecoveryListener.Step step, String host) {
    planning(step == RecoveryListener.Step.RESTORE ? "restoring" : "swapping in the data");
  }

  @Override
  public void rejoinStep(RejoinStep step) {
    planning(
        step == RejoinStep.REMOVE
            ? "replacing the member in its cluster"
            : "setting the old data aside");
  }

  @Override
  public void warning(String text) {
    planning("warning: " + text);
  }

  @Override
  public void planning(String activity) {
    command.commandLine().getErr().println(KeyText.visible(activity));
  }
}
