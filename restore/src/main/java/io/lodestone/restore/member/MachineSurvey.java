package io.lodestone.restore.member;

import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.kept.FileRestore;
import io.lodestone.restore.machine.kept.KeptRepair;
import io.lodestone.restore.machine.kept.MachinePreparation;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.plan.Remaining;
import java.util.List;

/**
 * What a machine runs, and what a recovery will do there.
 *
 * @param needsValues whether the survey has to be repeated with {@link SurveyRequest.Keys#values}
 * @param lacksLogin whether the member has neither a user nor root's certificate to be asked with
 * @param lacksSnapshot whether the machine needs the snapshot of the plan that is resumed
 */
public record MachineSurvey(
    Installation installation,
    FileRestore.Changes files,
    Remaining remaining,
    boolean needsValues,
    List<String> warnings,
    MachinePreparation preparation,
    boolean lacksLogin,
    boolean lacksSnapshot) {

  /** What the member's own search finds, before a run adds what its journal and the machine say. */
  public MachineSurvey(
      Installation installation,
      FileRestore.Changes files,
      boolean needsValues,
      List<String> warnings) {
    this(
        installation,
        files,
        Remaining.EVERYTHING,
        needsValues,
        warnings,
        MachinePreparation.NONE,
        false,
        false);
  }

  public List<String> missingFiles() {
    return files.missing();
  }

  /** Without a stop, no file changes but the units of the agent and the repair. */
  public MachineSurvey with(Remaining work) {
    List<String> agent =
        missingFiles().stream()
            .filter(path -> path.equals(AgentUnit.PATH) || KeptRepair.isUnit(path))
            .toList();
    FileRestore.Changes changes =
        work.stopsServices()
            ? files
            : new FileRestore.Changes(
                agent, List.of(), files.differing(), List.of(), files.renewed(), List.of());
    return new MachineSurvey(
        installation, changes, work, needsValues, warnings, preparation, lacksLogin, lacksSnapshot);
  }

  public MachineSurvey with(MachinePreparation planned) {
    return new MachineSurvey(
        installation, files, remaining, needsValues, warnings, planned, lacksLogin, lacksSnapshot);
  }

  public MachineSurvey withoutLogin() {
    return new MachineSurvey(
        installation, files, remaining, needsValues, warnings, preparation, true, lacksSnapshot);
  }

  public MachineSurvey withoutSnapshot() {
    return new MachineSurvey(
        installation, files, remaining, needsValues, warnings, preparation, lacksLogin, true);
  }
}
