package io.lodestone.replica;

import io.lodestone.api.CorruptDataException;
import io.lodestone.repository.chain.Lineage;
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
 * The file {@code standby} of a data directory, with the lines {@code base NAME}, {@code first
 * NAME}, {@code lineage NAME} and, if it is paused, {@code paused REVISION}. Immutable.
 *
 * @param base the engine's folder that these facts are about. If the newest one has another name, a
 *     crash has come between loading it and writing this file
 * @param first the lineage with which the standby began, and which {@code lineage} continues
 * @param limit as in {@link Pace}
 */
@NullMarked
record StandbyFile(String base, Lineage first, Lineage lineage, OptionalLong limit) {
  /** The base of a standby that has not finished its first. */
  static final String NO_BASE = "0";

  private static final Pattern CONTENT =
      Pattern.compile(
          "base ([0-9]+)\\s+first (\\S+)\\s+lineage (\\S+)(?:\\s+paused ([0-9]{1,18}))?\\s*");

  static Path in(Path root) {
    return root.resolve("standby");
  }

  static Optional<StandbyFile> read(Path root) throws IOException {
    Path file = in(root);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Matcher facts = CONTENT.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
    Optional<Lineage> first = facts.matches() ? Lineage.parse(facts.group(2)) : Optional.empty();
    Optional<Lineage> lineage = first.flatMap(any -> Lineage.parse(facts.group(3)));
    if (lineage.isEmpty()) {
      throw new CorruptDataException(
          file + " does not say what this standby follows",
          "check the disk, and start with an empty data directory");
    }
    OptionalLong limit =
        facts.group(4) == null
            ? OptionalLong.empty()
            : OptionalLong.of(Long.parseLong(facts.group(4)));
    return Optional.of(new StandbyFile(facts.group(1), first.orElseThrow(), lineage.get(), limit));
  }

  /** When this returns, the file is on disk. */
  void write(Path root) throws IOException {
    String paused = limit.isPresent() ? "paused " + limit.getAsLong() + "\n" : "";
    DurableFiles.replace(
        in(root), "base " + base + "\nfirst " + first + "\nlineage " + lineage + "\n" + paused);
  }
}
