package io.lodestone.restore.recover;

import io.lodestone.restore.machine.AgentFiles;
import io.lodestone.restore.machine.AgentUnit;
import io.lodestone.restore.machine.ControlPlaneRole;
import io.lodestone.restore.machine.FileRestore;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.InstallationFinder;
import io.lodestone.restore.machine.ListenAddresses;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.MappedFiles;
import io.lodestone.restore.machine.RenamedNode;
import io.lodestone.restore.machine.SystemdService;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * A machine's member as it will be once its kept files are back. Decides which of the files that
 * differ are replaced. Immutable.
 *
 * @param preview the machine with those files
 * @param request with {@code replacesFiles} set if every file that differs is replaced
 * @param listenUrls none if the installation comes from a journal
 */
record MemberSetup(
    Installation installation,
    Machine preview,
    FileRestore files,
    RecoveryHost.Setup request,
    FileRestore.Changes changes,
    List<String> listenUrls) {
  /**
   * Changes nothing outside of {@code scratch}.
   *
   * @param recorded the installation in the journal of an unfinished run, whose manifests may be
   *     moved
   */
  static MemberSetup find(
      Machine machine, RecoveryHost.Setup setup, Optional<Installation> recorded, Path scratch)
      throws IOException, InterruptedException {
    Search search = new Search(machine, recorded, scratch);
    MemberSetup found = search.asKept(setup);
    if (!setup.map().equals(HostMap.NONE)) {
      found = search.mapped(found);
    }
    if (machine.root().equals(Path.of("/"))) {
      ListenAddresses.requireLocal(machine.hostName(), found.listenUrls);
    }
    return found;
  }

  private record Search(Machine machine, Optional<Installation> recorded, Path scratch) {
    MemberSetup asKept(RecoveryHost.Setup setup) throws IOException, InterruptedException {
      MemberSetup found = preview(setup, path -> setup.replacesFiles(), List.of());
      if (setup.replacesFiles() || found.changes.differing().isEmpty()) {
        return found;
      }
      if (found.installation.kind().hasNameFile()) {
        return preview(setup, bootstrapFiles(found.installation), List.of());
      }
      if (hasPackageDefaults(found.installation)) {
        MemberSetup replaced = asKept(setup.replacingFiles());
        return hasPackageDefaults(replaced.installation) ? found : replaced;
      }
      return found;
    }

    MemberSetup mapped(MemberSetup old) throws IOException, InterruptedException {
      Installation.Kind kind = old.installation.kind();
      if (kind.hasNameFile() || kind == Installation.Kind.K0S) {
        throw new InvalidConfigException(
            "names and addresses cannot be mapped for "
                + kind
                + ", which writes etcd's settings itself",
            "give the machine its old name and address");
      }
      MappedFiles files =
          MappedFiles.of(old.preview, old.request.files(), old.request.map(), scratch);
      return preview(
          old.request.with(files.files()), path -> old.replacesAll(), files.changedPaths());
    }

    /** An agent's own files are never older than the kept ones, so they are not replaced. */
    private MemberSetup preview(
        RecoveryHost.Setup setup, Predicate<String> replaces, List<String> rewritten)
        throws IOException, InterruptedException {
      FileRestore files =
          new FileRestore(
              machine,
              setup.files(),
              path ->
                  rewritten.contains(path) || (replaces.test(path) && !AgentFiles.includes(path)));
      Machine preview = files.previewIn(Files.createTempDirectory(scratch, "files"));
      InstallationFinder finder = new InstallationFinder(preview);
      Installation installation =
          recorded.isPresent() ? recorded.get() : finder.find(setup.installation());
      FileRestore.Changes all = files.changes();
      List<String> missing = new ArrayList<>(all.missing());
      if (AgentFiles.settingsIn(setup.files()).isPresent() && AgentUnit.isMissingOn(machine)) {
        missing.add(AgentUnit.PATH);
      }
      return new MemberSetup(
          installation,
          preview,
          files,
          setup,
          new FileRestore.Changes(
              missing,
              all.replaced().stream().filter(path -> !rewritten.contains(path)).toList(),
              all.differing().stream().filter(path -> !AgentFiles.includes(path)).toList(),
              rewritten),
          Stream.of("listen-peer-urls", "listen-client-urls")
              .flatMap(flag -> finder.setting(installation, flag).stream())
              .toList());
    }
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

  boolean replacesAll() {
    return request.replacesFiles();
  }

  MemberProbe probe(MemberLogin login) {
    return new MemberProbe(preview, installation.access(), login);
  }

  /**
   * Starts what depends on the member, and waits this long for the API server.
   *
   * @param saved the tree with the files that this run has replaced
   */
  void startDependents(Machine machine, Path saved, Duration timeout)
      throws IOException, InterruptedException {
    if (Files.exists(saved.resolve("var/lib/kubelet"))
        || Files.exists(saved.resolve("etc/kubernetes/kubelet.conf"))) {
      SystemdService.restartIfActive(machine, "kubelet.service");
    }
    if (Files.exists(saved.resolve(AgentFiles.SETTINGS.substring(1)))) {
      SystemdService.restartIfActive(machine, AgentUnit.UNIT);
    }
    installation.startDependents(machine, timeout);
    Optional<RenamedNode> node =
        request.map().equals(HostMap.NONE) || installation.dependents().isEmpty()
            ? Optional.empty()
            : RenamedNode.find(machine, request.map());
    if (node.isPresent()) {
      node.get().inheritRole();
    }
    if (installation.kind() == Installation.Kind.KUBEADM && !installation.dependents().isEmpty()) {
      new ControlPlaneRole(machine, LoggerFactory.getLogger(MemberSetup.class)::warn)
          .restore(timeout);
    }
  }
}
