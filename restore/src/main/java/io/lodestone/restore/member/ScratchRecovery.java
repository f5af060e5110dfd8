package io.lodestone.restore.member;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.kept.NeededFiles;
import io.lodestone.restore.machine.kept.Shortfall;
import io.lodestone.restore.machine.kept.StartCheck;
import io.lodestone.restore.machine.platform.ScratchRoot;
import io.lodestone.restore.peers.MemberLogin;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.root.RootFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The result of recovering one machine's files into an empty folder. It runs the steps of a real
 * recovery up to the point where that would restore the data and start the member. Immutable.
 *
 * @param lacking the files that were in use, and did not come back
 * @param problems all else that a recovery would refuse or warn of, or the platform's tools reject
 */
@NullMarked
public record ScratchRecovery(
    StartCheck start, NeededFiles needed, List<Shortfall> lacking, List<StartProblem> problems) {
  private static final String PACKAGED_UNIT = "etcd.service";

  /**
   * Starts no member, and changes nothing outside of {@code scratch}. Fails with a hint, as a
   * recovery does, if the files set up nothing.
   *
   * @param peerUrls choose among several members of the machine
   * @param scratch a private folder, which will have the machine's keys
   */
  public static ScratchRecovery run(
      String host, List<KeptFile> kept, List<String> peerUrls, Path scratch)
      throws IOException, InterruptedException {
    Machine bare =
        new Machine(RootFiles.createTempDirectory(scratch, "root"), host, Optional.empty());
    List<KeptFile> files = privateCopies(kept, bare.root());
    MemberSetup setup = find(bare, files, peerUrls, scratch);
    StartCheck start = setup.check();
    NeededFiles needed = NeededFiles.of(start, files);
    List<Shortfall> lacking = needed.shortfalls();
    List<StartProblem> problems = new ArrayList<>();
    setup.leftOut(bare, files).forEach(shortfall -> problems.add(shortfall.toProblem()));
    try {
      problems.addAll(start.settingsProblems());
      setup.putFilesBack(scratch.resolve("replaced"));
      problems.addAll(
          new ScratchRoot(bare, Machine.local())
              .verify(Platforms.of(setup.installation()), setup.installation(), files));
    } catch (LodestoneException e) {
      problems.add(new StartProblem(FailureText.reason(e), e.hint()));
    }
    return new ScratchRecovery(start, needed, lacking, List.copyOf(problems));
  }

  /** Their owners may not exist here, and no kept program may run. */
  private static List<KeptFile> privateCopies(List<KeptFile> kept, Path folder) throws IOException {
    PosixFileAttributes own = Files.readAttributes(folder, PosixFileAttributes.class);
    return kept.stream()
        .map(
            file ->
                new KeptFile(
                    file.path(),
                    own.owner().getName(),
                    own.group().getName(),
                    file.contentBase64().isPresent() ? 0600 : 0700,
                    file.contentBase64()))
        .toList();
  }

  private static MemberSetup find(
      Machine bare, List<KeptFile> files, List<String> peerUrls, Path scratch)
      throws IOException, InterruptedException {
    try {
      return findNamed(Optional.empty(), bare, files, peerUrls, scratch);
    } catch (LodestoneException e) {
      // Earlier agents kept no package's unit, but a migration's drop-in sets the member up.
      String dropIns = "/etc/systemd/system/" + PACKAGED_UNIT + ".d/";
      if (!e.remedies().contains(RecoveryRemedy.RESTORE_BY_HAND)
          || files.stream().noneMatch(file -> file.path().startsWith(dropIns))) {
        throw e;
      }
      return findNamed(Optional.of(PACKAGED_UNIT), bare, files, peerUrls, scratch);
    }
  }

  private static MemberSetup findNamed(
      Optional<String> name,
      Machine bare,
      List<KeptFile> files,
      List<String> peerUrls,
      Path scratch)
      throws IOException, InterruptedException {
    return MemberSetup.find(
        bare,
        new SurveyRequest(name, files, MemberLogin.NONE).forCluster(peerUrls),
        Optional.empty(),
        Optional.empty(),
        scratch);
  }
}
