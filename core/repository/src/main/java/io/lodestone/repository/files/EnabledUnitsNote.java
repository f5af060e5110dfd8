package io.lodestone.repository.files;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The systemd units of a {@link FileSet} that started with the machine. Like {@link FileSetNotes},
 * it is stored as one more file of the set. Immutable.
 */
@NullMarked
public record EnabledUnitsNote(List<String> units) {
  public static final String PATH = "/var/lib/lodestone-recover/enabled-units-1.json";

  public EnabledUnitsNote {
    units = List.copyOf(units);
  }

  /** Reads the note among the files of a set. A set without one has no units. */
  public static EnabledUnitsNote in(List<KeptFile> files) {
    return KeptFile.readNote(files, PATH, EnabledUnitsNote.class)
        .orElse(new EnabledUnitsNote(List.of()));
  }

  public KeptFile toFile() {
    return KeptFile.ofNote(PATH, this);
  }
}
