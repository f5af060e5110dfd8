package io.lodestone.repository.files;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * What a {@link FileSet} records besides contents. It is stored as one more file of the set, so
 * releases that do not know it can still restore the set. Immutable.
 *
 * @param links the entries that were symbolic links; the set also has the content behind each
 */
public record FileSetNotes(List<Link> links) {
  public static final String PATH = "/var/lib/lodestone-recover/kept-files-1.json";
  public static final FileSetNotes NONE = new FileSetNotes(List.of());

  /** A symbolic link. Its target may be relative. */
  public record Link(String path, String target) {
    public Link {
      Objects.requireNonNull(path);
      Objects.requireNonNull(target);
    }
  }

  public FileSetNotes {
    links = List.copyOf(links);
  }

  /** Reads the notes among the files of a set. */
  public static FileSetNotes in(List<KeptFile> files) {
    return KeptFile.readNote(files, PATH, FileSetNotes.class).orElse(NONE);
  }

  /** Returns the machine's own files and directories. */
  public static List<KeptFile> without(List<KeptFile> files) {
    Set<String> notes =
        Set.of(PATH, EnabledUnitsNote.PATH, UsedFilesNote.PATH, UsedFilesNote.AGENT_PATH);
    return files.stream().filter(file -> !notes.contains(file.path())).toList();
  }

  public Optional<String> linkTarget(String path) {
    return links.stream().filter(link -> link.path().equals(path)).map(Link::target).findFirst();
  }

  public KeptFile toFile() {
    return KeptFile.ofNote(PATH, this);
  }
}
