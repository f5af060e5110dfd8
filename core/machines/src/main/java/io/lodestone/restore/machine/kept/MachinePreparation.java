package io.lodestone.restore.machine.kept;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.files.EnabledUnitsNote;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.os.SelinuxLabels;
import io.lodestone.restore.machine.os.SystemUsers;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.systemd.EnabledUnits;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.root.FileOwners;
import io.lodestone.restore.root.ForeignLinkException;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a machine lacks besides files and data before its member can run again. Immutable.
 *
 * @param problems what only a person can fix
 * @param users the system users that are created
 * @param groups the same for groups without a user of their name
 * @param directories those of the member that are created
 * @param units those that come back, and are enabled as they were
 * @param otherMembers the members of other clusters that come back without their data
 */
public record MachinePreparation(
    List<StartProblem> problems,
    List<String> users,
    List<String> groups,
    List<String> directories,
    List<String> units,
    List<String> otherMembers) {
  public static final MachinePreparation NONE =
      new MachinePreparation(List.of(), List.of(), List.of(), List.of(), List.of(), List.of());

  /** Changes nothing. */
  public static MachinePreparation plan(StartCheck check, FileRestore files)
      throws IOException, InterruptedException {
    Machine machine = check.preview();
    List<KeptFile> written = files.pending();
    SystemUsers accounts = new SystemUsers(machine);
    List<String> users =
        accounts.missingUsers(
            Stream.concat(
                    check.installation().user().stream(), written.stream().map(KeptFile::owner))
                .toList());
    List<String> groups =
        accounts.missingGroups(
            Stream.concat(check.unitOption("Group").stream(), written.stream().map(KeptFile::group))
                .filter(group -> !users.contains(group))
                .toList());
    List<StartProblem> problems = new ArrayList<>(check.problems());
    try {
      files.requireNoForeignLink();
      check.installation().requireNoForeignLink(machine);
    } catch (ForeignLinkException e) {
      problems.add(new StartProblem("on " + machine.hostName() + ", " + e.getMessage(), e.hint()));
    }
    if (!(users.isEmpty() && groups.isEmpty()) && !accounts.canCreate()) {
      problems.add(
          new StartProblem(
              machine.hostName()
                  + " lacks the users or groups "
                  + String.join(", ", Iterables.concat(users, groups))
                  + ", and has no useradd",
              "create them, and run the command again"));
    }
    Set<String> returning = KeptUnits.startedWith(files.changes().missing());
    Set<String> disabled = Sets.difference(returning, KeptUnits.enabledOn(machine));
    return new MachinePreparation(
        problems,
        users,
        groups,
        missingDirectories(check),
        EnabledUnitsNote.in(check.kept()).units().stream().filter(disabled::contains).toList(),
        returning.isEmpty() ? List.of() : otherMembers(check, returning));
  }

  private static List<String> missingDirectories(StartCheck check) throws IOException {
    Installation installation = check.installation();
    return Stream.concat(
            check.unitOption("WorkingDirectory").stream().filter(path -> path.matches("/[^%]+")),
            Stream.of(installation.dataDirectory()))
        .filter(
            path ->
                installation.member() instanceof SystemdService
                    && Files.notExists(check.preview().resolve(path), LinkOption.NOFOLLOW_LINKS))
        .toList();
  }

  private static List<String> otherMembers(StartCheck check, Set<String> returning)
      throws IOException, InterruptedException {
    return new InstallationFinder(check.preview())
        .all().stream()
            .filter(
                other ->
                    check
                        .preview()
                        .find(other.installation().dataDirectory() + "/member")
                        .isEmpty())
            .map(MemberDescription::name)
            .filter(
                name ->
                    returning.contains(name) && !name.equals(check.installation().member().name()))
            .toList();
  }

  /** Fails with the hint of the first problem, if there is any. */
  public void requireNoProblems() {
    if (!problems.isEmpty()) {
      throw new LodestoneException(
          problems.stream().map(StartProblem::text).collect(Collectors.joining("; ")),
          problems.get(0).hint());
    }
  }

  /**
   * Creates the users and directories, and notes the units for later. Stops nothing, and may be
   * repeated.
   */
  public void apply(EnabledUnits enabled) throws IOException, InterruptedException {
    requireNoProblems();
    Machine machine = enabled.machine();
    for (String user : users) {
      new SystemUsers(machine).createUser(user);
    }
    for (String group : groups) {
      new SystemUsers(machine).createGroup(group);
    }
    for (String directory : directories) {
      Path highest = machine.resolve(directory);
      while (Files.notExists(DurableFiles.parent(highest))) {
        highest = DurableFiles.parent(highest);
      }
      FileOwners.createDataDirectory(machine.resolve(directory), enabled.installation().user());
      SelinuxLabels.relabel(machine, highest);
    }
    for (String unit : units) {
      enabled.schedule(unit);
    }
  }
}
