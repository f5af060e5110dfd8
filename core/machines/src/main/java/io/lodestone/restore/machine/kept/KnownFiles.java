package io.lodestone.restore.machine.kept;

import com.google.common.base.Splitter;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.controlplane.ApiServer;
import io.lodestone.restore.machine.controlplane.ControlPlane;
import io.lodestone.restore.machine.docker.ContainerWatcher;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.os.SmallFolders;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.platform.Platform;
import io.lodestone.restore.machine.systemd.RuntimeFiles;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.restore.machine.units.UnitNeeds;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Lists what a cluster's machine needs besides etcd's data, to run again when it is bare. Leaves
 * out what belongs only to another cluster on the machine. Immutable.
 */
public final class KnownFiles {
  private final List<Path> paths = new ArrayList<>(List.of(Path.of(InstallationRecord.FOLDER)));
  private final Set<Path> ofMembers = new HashSet<>();
  private final List<Path> ofOthers = new ArrayList<>();
  private final List<Path> directories = new ArrayList<>();
  private final List<String> runtimeFiles = new ArrayList<>();
  private final SmallFolders folders;
  private final boolean hasMember;

  private KnownFiles(Machine machine, Collection<String> endpoints)
      throws IOException, InterruptedException {
    OwnMembers members = OwnMembers.on(machine, endpoints);
    folders = new SmallFolders(machine);
    hasMember = !members.own().isEmpty();
    Set<Installation.Kind> foreign = platformsOfOthers(machine, members);
    for (Installation.Kind kind : Installation.Kind.values()) {
      for (String pattern : Platforms.of(kind).knownFiles(machine)) {
        (foreign.contains(kind) ? ofOthers : paths).addAll(matches(machine, pattern));
      }
      if (!foreign.contains(kind)) {
        addUsedFolders(machine, Platforms.of(kind));
      }
    }
    for (MemberDescription member : members.own()) {
      member.files().forEach(file -> ofMembers.add(Path.of(file)));
      Optional<String> unit = StartCheck.unitOf(member.installation());
      if (unit.isPresent()) {
        runtimeFiles.addAll(RuntimeFiles.of(machine, unit.get()));
      }
      for (Service service : member.installation().services()) {
        if (service instanceof SystemdService own) {
          UnitNeeds.files(machine, own.unit())
              .forEach(file -> paths.add(Path.of(file).normalize()));
          paths.add(Path.of(UnitFile.FOLDER, own.unit() + UnitFile.REPAIR_DROP_IN));
        }
      }
    }
    for (MemberDescription other : members.others()) {
      other.files().forEach(file -> ofOthers.add(Path.of(file)));
      ofOthers.add(Path.of(InstallationRecord.pathOf(other.name())));
      ofOthers.add(Path.of(UnitFile.FOLDER, other.name() + ".d"));
      ofOthers.add(Path.of(UnitFile.FOLDER, ContainerWatcher.dropIn(other.name())));
    }
    paths.addAll(ofMembers);
    paths.removeIf(path -> isOfOtherCluster(path) || machine.find(path.toString()).isEmpty());
  }

  private void addUsedFolders(Machine machine, Platform platform) throws IOException {
    for (SmallFolders.Folder folder : platform.usedFolders(machine)) {
      paths.addAll(folders.filesIn(folder));
    }
    platform.requiredDirectories(machine).forEach(path -> directories.add(Path.of(path)));
  }

  /** Finds the files of the cluster with these client URLs. */
  public static KnownFiles on(Machine machine, Collection<String> endpoints) throws IOException {
    try {
      return new KnownFiles(machine, endpoints);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while looking for the machine's members", e);
    }
  }

  /** The existing files and directories. A directory may have files of another cluster. */
  public List<Path> paths() {
    return List.copyOf(paths);
  }

  /** The {@link RuntimeFiles} of the members, which are used but not kept. */
  public List<String> runtimeFiles() {
    return List.copyOf(runtimeFiles);
  }

  /** The directories that are needed whatever is in them. Some may not exist. */
  public List<Path> emptyDirectories() {
    return List.copyOf(directories);
  }

  /** Has the room that is left for further folders, and knows those that were too large. */
  public SmallFolders folders() {
    return folders;
  }

  /** Whether only another cluster needs this file or directory. */
  public boolean isOfOtherCluster(Path path) {
    return !ofMembers.contains(path) && ofOthers.stream().anyMatch(path::startsWith);
  }

  /** If not, the member's files may be lost, and it is unknown which it shared with others. */
  public boolean hasMember() {
    return hasMember;
  }

  /** Returns the platforms that run only members of other clusters, or their control plane. */
  private static Set<Installation.Kind> platformsOfOthers(Machine machine, OwnMembers members)
      throws IOException, InterruptedException {
    Set<Installation.Kind> kinds = EnumSet.noneOf(Installation.Kind.class);
    if (members.own().isEmpty() || members.others().isEmpty()) {
      return kinds;
    }
    members.others().forEach(other -> kinds.add(other.installation().kind()));
    List<String> used =
        new EtcdSettings(
                ApiServer.among(machine, ControlPlane.services(machine))
                    .map(ApiServer::flags)
                    .orElse(Map.of()))
            .list("etcd-servers");
    if (members.own().stream().anyMatch(member -> member.hasAnyUrl(used))) {
      kinds.remove(Installation.Kind.KUBEADM);
    } else if (members.others().stream().anyMatch(member -> member.hasAnyUrl(used))) {
      kinds.addAll(List.of(Installation.Kind.KUBEADM, Installation.Kind.EXTERNAL));
    }
    members.own().forEach(member -> kinds.remove(member.installation().kind()));
    return kinds;
  }

  private static List<Path> matches(Machine machine, String pattern) throws IOException {
    List<Path> matches = List.of(Path.of("/"));
    for (String name :
        Splitter.on('/').omitEmptyStrings().split(Path.of(pattern).normalize().toString())) {
      matches = children(machine, matches, name);
    }
    return matches;
  }

  private static List<Path> children(Machine machine, List<Path> parents, String glob)
      throws IOException {
    List<Path> children = new ArrayList<>();
    for (Path parent : parents) {
      if (Files.isDirectory(machine.resolve(parent.toString()))) {
        try (DirectoryStream<Path> entries =
            Files.newDirectoryStream(machine.resolve(parent.toString()), glob)) {
          entries.forEach(entry -> children.add(parent.resolve(entry.getFileName().toString())));
        }
      }
    }
    return children;
  }
}
