package io.lodestone.restore.machine.kept;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.files.UsedFilesNote;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.docker.DockerService;
import io.lodestone.restore.machine.etcd.EtcdProgram;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.systemd.RuntimeFiles;
import io.lodestone.restore.machine.systemd.UnitComparison;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.restore.machine.units.UnitNeeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Judges whether a machine's files would start its member. A recovery asks before it stops
 * anything; so does one into a scratch root. Changes nothing. Immutable.
 *
 * @param preview the machine with its kept files put back
 * @param member empty for a control plane without one, or while a recovery has moved its manifest
 */
public record StartCheck(
    Machine preview,
    Installation installation,
    Optional<MemberDescription> member,
    List<KeptFile> kept) {

  public static StartCheck of(Machine preview, Installation installation, List<KeptFile> kept)
      throws IOException, InterruptedException {
    return new StartCheck(
        preview,
        installation,
        new InstallationFinder(preview)
            .all().stream()
                .filter(
                    one -> one.installation().member().name().equals(installation.member().name()))
                .findFirst(),
        kept);
  }

  public List<StartProblem> settingsProblems() throws IOException, InterruptedException {
    List<StartProblem> problems =
        new ArrayList<>(Platforms.of(installation).problems(preview, installation, kept));
    if (member.isPresent() && member.get().forcesNewCluster()) {
      problems.add(
          new StartProblem(
              "the settings of etcd on "
                  + preview.hostName()
                  + " have force-new-cluster, so it would start a cluster of its own",
              removalHint(member.get())));
    }
    // The lack of a file below /run explains a mismatch, and is reported by its name.
    if (member.isPresent() && lackOfRuntimeFiles().isEmpty()) {
      UnitComparison.mismatchOf(preview, member.get())
          .ifPresent(mismatch -> problems.add(mismatch.toProblem(preview.hostName())));
    }
    return problems;
  }

  private Optional<StartProblem> lackOfRuntimeFiles() throws IOException {
    Optional<String> unit = unitOf(installation);
    List<String> notKept = new ArrayList<>(UsedFilesNote.in(kept, UsedFilesNote.PATH).files());
    kept.forEach(file -> notKept.remove(file.path()));
    return unit.isEmpty() ? Optional.empty() : RuntimeFiles.lackOf(preview, unit.get(), notKept);
  }

  /** Returns the unit that runs the member, or its container. */
  static Optional<String> unitOf(Installation installation) {
    if (installation.member() instanceof DockerService service) {
      return service.container().unit();
    }
    return installation.member() instanceof SystemdService service
        ? Optional.of(service.unit())
        : Optional.empty();
  }

  private String removalHint(MemberDescription described) throws IOException {
    List<String> files = new ArrayList<>();
    for (String path : described.files()) {
      if (preview.text(path).orElse("").matches("(?is).*force.new.cluster.*")) {
        files.add(path);
      }
    }
    return files.isEmpty()
        ? "remove that setting"
        : "remove that setting from "
            + String.join(" and ", files)
            + ". If only the backup has the file, extract it, and put a corrected copy in its place";
  }

  /** Returns the files without which the member does not start, in order. */
  List<String> requiredFiles() throws IOException {
    Set<String> files = new TreeSet<>();
    // etcd ignores its certificates unless it has a URL with TLS.
    member
        .filter(
            own ->
                own.settings().values().values().stream()
                    .anyMatch(value -> value.contains("https://")))
        .ifPresent(own -> files.addAll(own.files()));
    unitOption("EnvironmentFile").stream()
        .filter(path -> path.matches("/(?!run/|var/run/)[^%*?]+"))
        .forEach(files::add);
    return List.copyOf(files);
  }

  /** Returns the paths or names of the programs that the machine needs, and no backup has. */
  public List<String> programs() throws IOException {
    List<String> ofUnit =
        installation.member() instanceof SystemdService service
            ? UnitNeeds.programs(preview, service.unit())
            : List.of();
    return Stream.concat(
            member.stream().flatMap(own -> Platforms.of(installation).programs(own).stream()),
            ofUnit.stream())
        .filter(program -> kept.stream().noneMatch(file -> file.path().equals(program)))
        .toList();
  }

  /** Returns the version of the member's etcd; empty if that is in an image, or does not tell. */
  public Optional<String> etcdVersion() throws IOException, InterruptedException {
    Optional<Path> etcd = etcdProgram();
    try {
      return etcd.isEmpty() ? Optional.empty() : EtcdProgram.version(etcd.get(), List.of());
    } catch (LodestoneException e) {
      return Optional.empty(); // It is another user's, and the machine cannot run it as that user.
    }
  }

  private Optional<Path> etcdProgram() {
    return member
        .filter(own -> own.launch().runsEtcd())
        .flatMap(MemberDescription::program)
        .flatMap(name -> name.startsWith("/") ? preview.find(name) : preview.program(name))
        .filter(Files::isExecutable);
  }

  /** Returns what keeps the member from starting on this very machine. */
  public List<StartProblem> problems() throws IOException, InterruptedException {
    List<StartProblem> problems = settingsProblems();
    lackOfRuntimeFiles().ifPresent(problems::add);
    String host = preview.hostName();
    for (String program : programs()) {
      if (!isInstalled(program)) {
        problems.add(
            new StartProblem(
                host + " has no program " + program,
                "install the release that the cluster ran, and run the command again"));
      }
    }
    Optional<Path> etcd = etcdProgram();
    if (etcd.isPresent()) {
      EtcdProgram.problemOf(host, etcd.get(), member.orElseThrow().launch())
          .ifPresent(problems::add);
    }
    // A step before the start may fetch or write them.
    if (unitOption("ExecStartPre").stream().allMatch(step -> step.contains("lodestone"))) {
      requiredFiles().stream()
          .filter(path -> !path.startsWith("/run/") && preview.find(path).isEmpty())
          .forEach(
              path ->
                  problems.add(
                      new StartProblem(
                          "etcd on "
                              + host
                              + " needs "
                              + path
                              + ", which is neither there nor among the kept files",
                          "put that file in place, or use a backup that has it")));
    }
    return problems;
  }

  private boolean isInstalled(String program) throws IOException {
    if (program.startsWith("/")) {
      return preview.find(program).filter(Files::isExecutable).isPresent();
    }
    // Without a path, it may be in a folder that only its unit or its PATH names.
    return preview.hasProgram(program)
        || preview.runs(program, List.of())
        || member.filter(own -> own.launch().variables().containsKey("PATH")).isPresent()
        || UnitFile.read(preview, UnitFile.withSuffix(program))
            .flatMap(unit -> preview.find(unit.launch().toString()))
            .isPresent();
  }

  /** Returns the values of an option of the member's unit; none if it has no unit. */
  public List<String> unitOption(String option) throws IOException {
    return installation.member() instanceof SystemdService service
        ? UnitFile.option(preview, service.unit(), option)
        : List.of();
  }
}
