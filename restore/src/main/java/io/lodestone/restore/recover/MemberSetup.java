package io.lodestone.restore.recover;

import io.lodestone.restore.machine.FileRestore;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.InstallationFinder;
import io.lodestone.restore.machine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A machine's member as it will be once its kept files are back. Decides which of the files that
 * differ are replaced. Immutable.
 *
 * @param preview the machine with those files
 * @param replacesAll whether every file that differs is replaced
 */
record MemberSetup(
    Installation installation, Machine preview, FileRestore files, boolean replacesAll) {
  /**
   * Changes nothing outside of {@code scratch}.
   *
   * @param recorded the installation in the journal of an unfinished run, whose manifests may be
   *     moved
   */
  static MemberSetup find(
      Machine machine, RecoveryHost.Setup setup, Optional<Installation> recorded, Path scratch)
      throws IOException, InterruptedException {
    MemberSetup found = find(machine, setup, recorded, scratch, path -> setup.replacesFiles());
    if (setup.replacesFiles() || found.files.changes().differing().isEmpty()) {
      return found;
    }
    if (found.installation.kind().hasNameFile()) {
      return find(machine, setup, recorded, scratch, bootstrapFiles(found.installation));
    }
    if (hasPackageDefaults(found.installation)) {
      MemberSetup asKept = find(machine, setup.replacingFiles(), recorded, scratch);
      return hasPackageDefaults(asKept.installation) ? found : asKept;
    }
    return found;
  }

  private static MemberSetup find(
      Machine machine,
      RecoveryHost.Setup setup,
      Optional<Installation> recorded,
      Path scratch,
      Predicate<String> replaces)
      throws IOException, InterruptedException {
    FileRestore files = new FileRestore(machine, setup.files(), replaces);
    Machine preview = files.previewIn(Files.createTempDirectory(scratch, "files"));
    Installation installation =
        recorded.isPresent()
            ? recorded.get()
            : new InstallationFinder(preview).find(setup.installation());
    return new MemberSetup(installation, preview, files, setup.replacesFiles());
  }

  /** k3s and RKE2 refuse to start if these differ from their copies in etcd and are newer. */
  private static Predicate<String> bootstrapFiles(Installation installation) {
    Path server = Path.of(installation.dataDirectory(), "../..").normalize();
    return path ->
        Stream.of("tls", "cred", "token").map(server::resolve).anyMatch(Path.of(path)::startsWith);
  }

  private static boolean hasPackageDefaults(Installation installation) {
    return installation.kind() == Installation.Kind.SYSTEMD
        && installation.peerUrls().isEmpty()
        && installation.access().endpoint().equals("http://localhost:2379");
  }

  MemberProbe probe(MemberLogin login) {
    return new MemberProbe(preview, installation.access(), login);
  }
}
