package io.lodestone.repository.notes;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Writes to a repository that may fail without failing the job. */
@NullMarked
public final class OptionalWrites {
  /** Writes a note. */
  public interface Write {
    void run() throws IOException;
  }

  private OptionalWrites() {}

  /** Writes a note for a reader, who may have no permission to write. A failure is a warning. */
  public static void tryWrite(String what, Consumer<String> warnings, Write write) {
    try {
      write.run();
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      warnings.accept("cannot record " + what + " in the repository: " + FailureText.reason(e));
    }
  }
}
