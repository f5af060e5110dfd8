package io.lodestone.restore.machine.kept;

import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.files.UsedFilesNote;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.systemd.RuntimeFiles;
import io.lodestone.restore.machine.units.AgentUnit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Compares what a machine used when it was backed up with what it has once its kept files are back.
 * Immutable.
 *
 * @param ofMember the files that the member's settings name
 */
@NullMarked
public record NeededFiles(Machine machine, List<KeptFile> kept, List<String> ofMember) {
  private static final int MOST_LISTED = 12;

  /** For kept files that set up no member or control plane. */
  public NeededFiles(Machine machine, List<KeptFile> kept) {
    this(machine, kept, List.of());
  }

  public static NeededFiles of(StartCheck check, List<KeptFile> kept) throws IOException {
    Installation.ClientAccess access = check.installation().access();
    return new NeededFiles(
        check.preview(),
        kept,
        Stream.concat(
                Stream.of(access.caFile(), access.certificateFile(), access.keyFile())
                    .flatMap(Optional::stream),
                check.requiredFiles().stream())
            .map(path -> Path.of(path).normalize().toString())
            .toList());
  }

  /** Returns the files that the settings name, and without which something does not start. */
  public Set<String> named() {
    Set<String> paths = new TreeSet<>(ofMember);
    paths.addAll(FileReferences.required(withoutNotedSettings()));
    return paths;
  }

  /**
   * An agent's settings also name the secrets of other clusters. If its note has the settings, that
   * tells which files this cluster needs.
   */
  private List<KeptFile> withoutNotedSettings() {
    List<String> noted = UsedFilesNote.in(kept, UsedFilesNote.AGENT_PATH).files();
    return kept.stream()
        .filter(
            file ->
                !noted.contains(file.path())
                    || AgentFiles.clustersIn(Path.of(file.path()), file.text()).size() < 2)
        .toList();
  }

  /** Returns those, and all others that were in use. */
  public Set<String> all() {
    Set<String> paths = named();
    paths.addAll(UsedFilesNote.in(kept, UsedFilesNote.PATH).files());
    paths.addAll(UsedFilesNote.in(kept, UsedFilesNote.AGENT_PATH).files());
    return paths;
  }

  /** Returns the settings and secrets that the backup agent and the repair would lack. */
  public List<String> lackedByAgent() {
    Set<String> paths = new TreeSet<>(UsedFilesNote.in(kept, UsedFilesNote.AGENT_PATH).files());
    FileReferences.required(AgentFiles.settingsIn(withoutNotedSettings()).stream().toList())
        .stream()
        .filter(AgentFiles::includes)
        .forEach(paths::add);
    paths.removeIf(KeptUnits::isDropIn);
    return lacking(paths);
  }

  private List<String> lacking(Collection<String> paths) {
    Set<String> keptPaths = kept.stream().map(KeptFile::path).collect(Collectors.toSet());
    return paths.stream()
        .filter(path -> !keptPaths.contains(path) && machine.find(path).isEmpty())
        .toList();
  }

  /** Returns what was used, and is neither kept nor on the machine. */
  public List<Shortfall> shortfalls() throws IOException {
    List<Shortfall> found = new ArrayList<>();
    String host = machine.hostName();
    List<String> lacking = new ArrayList<>(lacking(all()));
    List<String> ofAgent = lackedByAgent();
    lacking.removeAll(ofAgent);
    List<String> belowRun = belowRun(lacking);
    lacking.removeAll(belowRun);
    if (!belowRun.isEmpty()) {
      found.add(
          new Shortfall(
              host + " uses files below /run, which are gone after a reboot: " + listed(belowRun),
              "move them below /etc, and restart etcd",
              "see to it that each boot writes them, or move them below /etc"));
    }
    if (!lacking.isEmpty()) {
      found.add(
          new Shortfall(
              host + " uses files that are not kept: " + listed(lacking),
              "check that they exist there, and add them to keep-files",
              "put them in place yourself"));
    }
    List<String> tooLarge =
        UsedFilesNote.in(kept, UsedFilesNote.PATH).tooLarge().stream()
            .filter(path -> Files.notExists(machine.resolve(path)))
            .toList();
    if (!tooLarge.isEmpty()) {
      found.add(
          new Shortfall(
              host + " uses paths that are too large, and so not kept: " + listed(tooLarge),
              "add what it needs of them to keep-files, or make them smaller",
              "put them in place yourself"));
    }
    if (!ofAgent.isEmpty()
        && AgentUnit.isMissingOn(new Machine(machine.root(), host, Optional.empty()))) {
      found.add(
          new Shortfall(
              "the backup agent does not come back on "
                  + host
                  + ", since it uses files that are not kept: "
                  + listed(ofAgent),
              "add them to keep-files, unless one has the keyset",
              "set it up again afterwards"));
    }
    return found;
  }

  /** Settings count even if they are kept, since etcd would lose them at the next reboot. */
  private List<String> belowRun(List<String> lacking) {
    return all().stream()
        .filter(path -> RuntimeFiles.includes(path) && Files.notExists(machine.resolve(path)))
        .filter(path -> lacking.contains(path) || FileReferences.isSettings(path))
        .toList();
  }

  private static String listed(List<String> paths) {
    return paths.stream().limit(MOST_LISTED).collect(Collectors.joining(", "))
        + (paths.size() > MOST_LISTED ? " and " + (paths.size() - MOST_LISTED) + " more" : "");
  }
}
