package io.lodestone.restore.machine;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Lists what each platform needs besides etcd's data, to run again on a bare machine. */
public final class KnownFiles {
  private KnownFiles() {}

  /** The known files and directories that the machine has, by their absolute paths. */
  public static List<Path> on(Machine machine) throws IOException {
    List<Path> found = new ArrayList<>(List.of(Path.of(InstallationRecord.FOLDER)));
    for (Platform platform : Platforms.all()) {
      for (String pattern : platform.knownFiles(machine)) {
        found.addAll(matches(machine, pattern));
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
    return found.stream().filter(path -> machine.find(path.toString()).isPresent()).toList();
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
