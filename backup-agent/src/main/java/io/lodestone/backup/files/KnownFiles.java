package io.lodestone.backup.files;

import com.google.common.base.Splitter;
import io.lodestone.repository.format.ThisHost;
import io.lodestone.restore.machine.InstallationFinder;
import io.lodestone.restore.machine.InstallationRecord;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.MemberDescription;
import io.lodestone.restore.machine.Platform;
import io.lodestone.restore.machine.Platforms;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists what each platform needs besides etcd's data, to run again on a bare machine. */
final class KnownFiles {
  private KnownFiles() {}

  /** The known files and directories that exist below {@code root}, by their absolute paths. */
  static List<Path> present(Path root) throws IOException {
    Machine machine = new Machine(root, ThisHost.name(), Optional.empty());
    List<Path> found = new ArrayList<>(List.of(Path.of(InstallationRecord.FOLDER)));
    for (Platform platform : Platforms.all()) {
      for (String pattern : platform.knownFiles(machine)) {
        found.addAll(matches(root, pattern));
      }
    }
    try {
      for (MemberDescription member : new InstallationFinder(machine).all()) {
        member.files().forEach(file -> found.add(Path.of(file)));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while looking for the machine's members", e);
    }
    return found;
  }

  private static List<Path> matches(Path root, String pattern) throws IOException {
    List<Path> matches = List.of(Path.of("/"));
    for (String name :
        Splitter.on('/').omitEmptyStrings().split(Path.of(pattern).normalize().toString())) {
      matches = children(root, matches, name);
    }
    return matches;
  }

  private static List<Path> children(Path root, List<Path> parents, String glob)
      throws IOException {
    List<Path> children = new ArrayList<>();
    for (Path parent : parents) {
      if (Files.isDirectory(MachineFiles.below(root, parent))) {
        try (DirectoryStream<Path> entries =
            Files.newDirectoryStream(MachineFiles.below(root, parent), glob)) {
          entries.forEach(entry -> children.add(parent.resolve(entry.getFileName().toString())));
        }
      }
    }
    return children;
  }
}
