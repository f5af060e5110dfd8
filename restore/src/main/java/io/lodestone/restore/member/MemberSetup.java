package io.lodestone.restore.member;

import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.Remark;
import io.lodestone.restore.machine.controlplane.ControlPlane;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.kept.AgentFiles;
import io.lodestone.restore.machine.kept.AgentKeysets;
import io.lodestone.restore.machine.kept.FileRestore;
import io.lodestone.restore.machine.kept.KeptRepair;
import io.lodestone.restore.machine.kept.KeptUnits;
import io.lodestone.restore.machine.kept.MappedFiles;
import io.lodestone.restore.machine.kept.NeededFiles;
import io.lodestone.restore.machine.kept.SavedRootPasswords;
import io.lodestone.restore.machine.kept.Shortfall;
import io.lodestone.restore.machine.kept.StartCheck;
import io.lodestone.restore.machine.kubeadm.ControlPlaneRole;
import io.lodestone.restore.machine.kubeadm.DeletedNodes;
import io.lodestone.restore.machine.kubeadm.EncryptionCheck;
import io.lodestone.restore.machine.kubeadm.EtcdTopology;
import io.lodestone.restore.machine.kubeadm.KubeadmConfigUpdate;
import io.lodestone.restore.machine.kubeadm.RenamedNode;
import io.lodestone.restore.machine.os.ListenAddresses;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.peers.MemberProbe;
import io.lodestone.restore.root.RootFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A machine's member as it will be once its kept files are back. Decides which of the files that
 * differ are replaced. Immutable.
 *
 * @param preview the machine with those files
 * @param request with {@code replacesFiles} set if every file that differs is replaced
 * @param needsValues whether the check of its encryption keys still lacks the values of the point
 * @param listenUrls none if the installation comes from a journal
 */
record MemberSetup(
    Installation installation,
    Machine preview,
    FileRestore files,
    SurveyRequest request,
    FileRestore.Changes changes,
    boolean needsValues,
    List<String> warnings,
    List<String> listenUrls) {
  /**
   * Changes nothing outside of {@code scratch}.
   *
   * @param recorded the installation in the journal of an unfinished run, whose manifests may be
   *     moved
   * @param undoneFiles in an undo, the tree with the files that come back
   */
  static MemberSetup find(
      Machine machine,
      SurveyRequest requested,
      Optional<Installation> recorded,
      Optional<Path> undoneFiles,
      Path scratch)
      throws IOException, InterruptedException {
    Search search = new Search(machine, recorded, undoneFiles, scratch);
    SurveyRequest setup = requested.with(withoutUnwanted(machine, requested.files()));
    // With a map, the machine's addresses are expected to differ from the kept ones.
    MemberSetup found =
        setup.map().equals(HostMap.NONE)
            ? search.asKept(setup.with(EtcdTopology.withoutOutdated(setup.files(), machine)))
            : search.mapped(search.asKept(setup));
    if (machine.root().equals(Path.of("/")) && !found.installation.member().hasOwnNetwork()) {
      ListenAddresses.requireLocal(machine.hostName(), found.listenUrls);
    }
    MemberSetup complete = search.withEncryptionKeys(found).withNewRootPassword();
    List<Shortfall> shortfalls = complete.leftOut(machine, requested.files());
    if (!requested.files().isEmpty()) {
      shortfalls.addAll(NeededFiles.of(complete.check(), requested.files()).shortfalls());
    }
    if (complete.changes.missing().contains(AgentUnit.PATH)) {
      shortfalls.addAll(new AgentKeysets(requested.files()).missingOn(machine));
    }
    return complete.with(
        complete.files,
        complete.changes,
        complete.needsValues,
        Stream.concat(complete.warnings.stream(), shortfalls.stream().map(Shortfall::toWarning))
            .toList());
  }

  /** The agent could not back up the recovered cluster with the old one. */
  private MemberSetup withNewRootPassword() throws IOException {
    if (!request.login().replacesSaved() || request.undoes().isPresent()) {
      return this;
    }
    List<String> urls =
        Stream.concat(installation.clientUrls().stream(), request.clusterUrls().stream()).toList();
    FileRestore restore = files;
    List<String> rewritten = new ArrayList<>(changes.rewritten());
    for (KeptFile file : SavedRootPasswords.changedTo(request.login().password(), preview, urls)) {
      restore = restore.replacing(file);
      rewritten.add(file.path());
    }
    return with(
        restore,
        new FileRestore.Changes(
            changes.missing(),
            changes.replaced(),
            changes.differing(),
            rewritten,
            changes.renewed(),
            changes.addedKeys()),
        needsValues,
        warnings);
  }

  /** Returns what the backup has, and a recovery does not bring back to the machine. */
  List<Shortfall> leftOut(Machine machine, List<KeptFile> kept) {
    List<Shortfall> found = new ArrayList<>();
    String host = machine.hostName();
    for (KeptFile file : kept) {
      if (KeptUnits.forcesNewCluster(file) && machine.find(file.path()).isEmpty()) {
        found.add(
            new Shortfall(
                file.path()
                    + " is not put back on "
                    + host
                    + ", since its settings have force-new-cluster",
                "remove that setting there",
                "add its other settings yourself, if it has any"));
      }
    }
    if (KeptRepair.missingUnit(machine, installation, request.files())
        .filter(unit -> !changes.missing().contains(unit))
        .isPresent()) {
      found.add(
          new Shortfall(
              "automatic repair does not come back on "
                  + host
                  + ", since the backup lacks an "
                  + AgentUnit.SETTINGS
                  + " for this member, or its secrets",
              "keep the agent's settings at that path, and add them to keep-files",
              "set it up again afterwards"));
    }
    return found;
  }

  /** The backup may have drop-ins that were deleted since, and that would do harm. */
  private static List<KeptFile> withoutUnwanted(Machine machine, List<KeptFile> kept)
      throws IOException {
    List<KeptFile> wanted = new ArrayList<>();
    for (KeptFile file : kept) {
      if (!KeptUnits.forcesNewCluster(file) && !KeptRepair.isTurnedOff(machine, file)) {
        wanted.add(file);
      }
    }
    return wanted;
  }

  private record Search(
      Machine machine, Optional<Installation> recorded, Optional<Path> undoneFiles, Path scratch) {
    MemberSetup asKept(SurveyRequest setup) throws IOException, InterruptedException {
      MemberSetup found = preview(setup, path -> setup.replacesFiles(), List.of());
      if (setup.replacesFiles() || found.changes.differing().isEmpty()) {
        return found;
      }
      List<Path> tied = found.filesTiedToData();
      if (!tied.isEmpty()) {
        return preview(setup, path -> tied.stream().anyMatch(Path.of(path)::startsWith), List.of());
      }
      if (hasPackageDefaults(found.installation)) {
        MemberSetup replaced = asKept(setup.replacingFiles());
        return hasPackageDefaults(replaced.installation) ? found : replaced;
      }
      return found;
    }

    MemberSetup mapped(MemberSetup old) throws IOException, InterruptedException {
      Platforms.require(old.installation, Operation.MAP_HOSTS);
      MappedFiles files = MappedFiles.of(old.preview, old.request.files(), old.request.map());
      return preview(
          old.request.with(files.files()), path -> old.replacesAll(), files.changedPaths());
    }

    MemberSetup withEncryptionKeys(MemberSetup found) throws IOException {
      SurveyRequest request = found.request;
      Optional<EncryptionCheck> check =
          request.keys().isPresent()
              ? EncryptionCheck.of(found.preview, found.installation)
              : Optional.empty();
      if (check.isEmpty()) {
        return found;
      }
      SurveyRequest.Keys keys = request.keys().orElseThrow();
      if (keys.values().isEmpty()) {
        boolean needed =
            !keys.hasKeptFiles() || check.get().needsValues(keys.filesAtPoint(), keys.laterFiles());
        return found.with(found.files, found.changes, needed, List.of());
      }
      List<KeptFile> kept =
          Stream.concat(keys.filesAtPoint().stream(), keys.laterFiles().stream()).toList();
      EncryptionCheck.Outcome outcome = check.get().run(keys.values().get(), kept, scratch);
      if (outcome.amended().isEmpty()) {
        return found.with(found.files, found.changes, false, outcome.warnings());
      }
      KeptFile amended = outcome.amended().get();
      FileRestore.Changes before = found.changes;
      FileRestore.Changes changes =
          new FileRestore.Changes(
              before.missing(),
              before.replaced(),
              before.differing().stream().filter(path -> !path.equals(amended.path())).toList(),
              before.rewritten(),
              before.renewed(),
              outcome.added());
      return found.with(found.files.replacing(amended), changes, false, outcome.warnings());
    }

    /** An agent's own files are never older than the kept ones, so they are not replaced. */
    private MemberSetup preview(
        SurveyRequest setup, Predicate<String> replaces, List<String> rewritten)
        throws IOException, InterruptedException {
      FileRestore files =
          new FileRestore(
              machine,
              setup.files(),
              path ->
                  rewritten.contains(path) || (replaces.test(path) && !AgentFiles.includes(path)));
      Path tree = RootFiles.createTempDirectory(scratch, "files");
      if (undoneFiles.isPresent()) {
        FileRestore.undo(
            new Machine(tree, machine.hostName(), Optional.empty()), undoneFiles.get());
      }
      Machine preview = files.previewIn(tree);
      InstallationFinder finder = new InstallationFinder(preview).forCluster(setup.clusterUrls());
      Installation installation =
          recorded.isPresent()
              ? recorded.get()
              : finder.findMemberOrControlPlane(setup.installation());
      FileRestore.Changes all = files.changes();
      List<String> missing = new ArrayList<>(all.missing());
      if (new NeededFiles(preview, setup.files()).lackedByAgent().isEmpty()) {
        if (AgentFiles.settingsIn(setup.files()).isPresent() && AgentUnit.isMissingOn(machine)) {
          missing.add(AgentUnit.PATH);
        }
        if (KeptRepair.canInstall(preview, finder.descriptionOf(installation))) {
          KeptRepair.missingUnit(machine, installation, setup.files()).ifPresent(missing::add);
        }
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
              rewritten,
              all.renewed().stream().filter(path -> !AgentFiles.includes(path)).toList(),
              List.of()),
          false,
          List.of(),
          Stream.of("listen-peer-urls", "listen-client-urls")
              .flatMap(flag -> finder.setting(installation, flag).stream())
              .toList());
    }
  }

  private static boolean hasPackageDefaults(Installation installation) {
    return Platforms.of(installation).hasPackageDefaults(installation);
  }

  List<Path> filesTiedToData() throws IOException {
    return Platforms.of(installation).filesTiedToData(preview, installation, request.files());
  }

  /** Puts the kept files back, and saves those that they replace in {@code saved}. */
  void putFilesBack(Path saved) throws IOException, InterruptedException {
    files.putBack(installation, saved);
    files.backdate(filesTiedToData());
  }

  StartCheck check() throws IOException, InterruptedException {
    return StartCheck.of(preview, installation, request.files());
  }

  boolean replacesAll() {
    return request.replacesFiles();
  }

  private MemberSetup with(
      FileRestore restore, FileRestore.Changes changed, boolean lacksValues, List<String> remarks) {
    return new MemberSetup(
        installation, preview, restore, request, changed, lacksValues, remarks, listenUrls);
  }

  MachineSurvey survey() {
    return new MachineSurvey(installation, changes, needsValues, warnings);
  }

  MemberProbe probe() {
    return new MemberProbe(
        preview,
        installation.access(),
        request.login(),
        SavedLogins.of(preview, request.files(), installation));
  }

  /** See {@link LocalMember#startDependents}. */
  List<Remark> startDependents(
      Machine machine, List<Path> changedFiles, DeletedNodes deleted, Duration timeout)
      throws IOException, InterruptedException {
    Predicate<String> changed =
        path -> changedFiles.stream().anyMatch(tree -> Files.exists(tree.resolve(path)));
    if (changed.test("var/lib/kubelet") || changed.test("etc/kubernetes/kubelet.conf")) {
      SystemdService.restartIfActive(machine, "kubelet.service");
    }
    if (changed.test(AgentUnit.SETTINGS.substring(1))) {
      SystemdService.restartIfActive(machine, AgentUnit.UNIT);
    }
    ControlPlane.start(machine, installation, timeout);
    Optional<RenamedNode> node =
        request.map().equals(HostMap.NONE) || installation.dependents().isEmpty()
            ? Optional.empty()
            : RenamedNode.find(machine, request.map());
    if (node.isPresent()) {
      node.get().inheritRole();
    }
    List<Remark> remarks = new ArrayList<>();
    if (Platforms.of(installation).hasNodeRole() && !installation.dependents().isEmpty()) {
      new ControlPlaneRole(machine, deleted, remarks::add).restore(timeout);
      if (request.keys().isPresent()) { // A rejoin restores no ConfigMap.
        new KubeadmConfigUpdate(machine, installation).run().ifPresent(remarks::add);
      }
    }
    return remarks;
  }
}
