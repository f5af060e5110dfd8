package io.lodestone.repository.files;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What the running machine used when its {@link FileSet} was made, whether the set has it or not.
 * Like {@link FileSetNotes}, it is stored as one more file of the set. Immutable.
 *
 * @param tooLarge the used folders and files that were left out for their size
 */
@NullMarked
public record UsedFilesNote(List<String> files, List<String> tooLarge) {
  /** The note about the member and its control plane. */
  public static final String PATH = "/var/lib/lodestone-recover/used-files-1.json";

  /** The note about the backup agent and automatic repair, which a recovery may leave out. */
  public static final String AGENT_PATH = "/var/lib/lodestone-recover/agent-files-1.json";

  public static final UsedFilesNote NONE = new UsedFilesNote(List.of(), List.of());

  public UsedFilesNote {
    files = List.copyOf(files);
    tooLarge = List.copyOf(tooLarge);
  }

  /** Reads the note with this path among the files of a set. Earlier builds wrote none. */
  public static UsedFilesNote in(List<KeptFile> files, String path) {
    return KeptFile.readNote(files, path, UsedFilesNote.class).orElse(NONE);
  }

  public KeptFile toFile(String path) {
    return KeptFile.ofNote(path, this);
  }
}
