package io.lodestone.replica;

import io.lodestone.api.CorruptDataException;
import io.lodestone.repository.Lineage;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The file {@code standby} of a data directory, with one line for each fact: {@code base NAME},
 * {@code lineage NAME}, and {@code paused REVISION} if it is paused. Immutable.
 *
 * @param base the engine's folder that these facts are about. If the newest one has another name, a
 *     crash has come between loading it and writing this file
 * @param limit as in {@link Pace}
 */
@NullMarked
record StandbyFile(String base, Lineage lineage, OptionalLong limit) {
  private static final Pattern CONTENT =
      Pattern.compile("base ([0-9]+)\\s+lineage (\\S+)(?:\\s+paused ([0-9]{1,18}))?\\s*");

  static Path in(Path root) {
    return root.resolve("standby");
  }

  static Optional<StandbyFile> read(Path root) throws IOException {
    Path file = in(root);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Matcher facts = CONTENT.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
    Optional<Lineage> lineage = facts.matches() ? Lineage.parse(facts.group(2)) : Optional.empty();
    if (lineage.isEmpty()) {
      throw new CorruptDataException(
          file + " does not say what this standby follows",
          "check the disk, and start with an empty data directory");
    }
    OptionalLong limit =
        facts.group(3) == null
            ? OptionalLong.empty()
            : OptionalLong.of(Long.parseLong(facts.group(3)));
    return Optional.of(new StandbyFile(facts.group(1), lineage.get(), limit));
  }

  /** When this returns, the file is on disk. */
  void write(Path root) throws IOException {
    String paused = limit.isPresent() ? "paused " + limit.getAsLong() + "\n" : "";
    DurableFiles.replace(in(root), "base " + base + "\nlineage " + lineage + "\n" + paused);
  }
}
