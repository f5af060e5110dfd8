package io.lodestone.backup.files;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.files.FileSet;
import io.lodestone.repository.files.FileSetNotes;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.InPlaceDirectory;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The kept files of one machine at one time, to list or extract. Immutable. */
public record KeptFiles(String host, FileSet set) {
  /** Reads those of one machine, or of all. Fails with a hint if there are none. */
  public static List<KeptFiles> read(FileSets sets, Optional<String> host, Instant at)
      throws IOException {
    List<String> hosts = sets.hosts();
    List<KeptFiles> found = new ArrayList<>();
    for (String name : host.map(List::of).orElse(hosts)) {
      sets.at(name, at).ifPresent(set -> found.add(new KeptFiles(name, set)));
    }
    if (found.isEmpty()) {
      throw new LodestoneException(
          "the backup has no kept files" + host.map(name -> " of " + name).orElse(""),
          hosts.isEmpty()
              ? "run an encrypted backup with keep-files on each member's machine"
              : "it has those of " + String.join(", ", hosts));
    }
    return found;
  }

  /** Returns the files, without directories. */
  public List<KeptFile> files() {
    return FileSetNotes.without(set.files()).stream()
        .filter(file -> file.contentBase64().isPresent())
        .toList();
  }

  /**
   * Writes the files below a new or empty directory, for this user alone. A link becomes a file
   * with its target's content, so nothing points out of the directory.
   */
  public void extractTo(Path directory) throws IOException {
    InPlaceDirectory.requireFree(directory);
    for (KeptFile file : files()) {
      Path place = MachineFiles.below(directory, Path.of(file.path()));
      PrivateFiles.createDirectories(DurableFiles.parent(place));
      Files.write(PrivateFiles.createFile(place), file.content().orElseThrow().toByteArray());
    }
  }
}
