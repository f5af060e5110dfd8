package io.lodestone.server;

import com.google.common.primitives.Longs;
import io.lodestone.api.CorruptDataException;
import io.lodestone.mvcc.Engine;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * What a promotion does to the engine. It is stored first, so that the next start can do the same
 * after a crash. Immutable.
 *
 * @param revision where the store continues
 */
@NullMarked
record PromotionRecord(long revision, boolean dropLeasedKeys) {
  private static final String DROP = "drop-leased-keys";
  private static final Pattern CONTENT = Pattern.compile("([0-9]+)(\\s+" + DROP + ")?");

  static PromotionRecord read(Path file) throws IOException {
    Matcher content = CONTENT.matcher(Files.readString(file, StandardCharsets.ISO_8859_1).strip());
    Long revision = content.matches() ? Longs.tryParse(content.group(1)) : null;
    if (revision == null) {
      throw new CorruptDataException(
          file + " does not hold a revision",
          "write the revision at which the store should continue into it, or 0 for the replica's last");
    }
    return new PromotionRecord(revision, content.group(2) != null);
  }

  /** When this returns, the file is on disk. */
  void write(Path file) throws IOException {
    DurableFiles.replace(file, revision + "\n" + (dropLeasedKeys ? DROP + "\n" : ""));
  }

  /** Does nothing if the engine is promoted already. */
  void applyTo(Engine engine) throws IOException {
    if (dropLeasedKeys) {
      engine.promoteWithoutLeases(revision);
    } else {
      engine.promote(revision);
    }
  }
}
