package io.lodestone.repository.files;

import io.lodestone.repository.format.HeaderJson;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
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
    return files.stream()
        .filter(file -> file.path().equals(PATH))
        .findFirst()
        .flatMap(KeptFile::content)
        .map(json -> HeaderJson.read(EnabledUnitsNote.class, PATH, json))
        .orElse(new EnabledUnitsNote(List.of()));
  }

  public KeptFile toFile() {
    String json = Base64.getEncoder().encodeToString(HeaderJson.write(this).toByteArray());
    return new KeptFile(PATH, "root", "root", 0600, Optional.of(json));
  }
}
