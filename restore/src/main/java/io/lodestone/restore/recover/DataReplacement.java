package io.lodestone.restore.recover;

import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/**
 * Replaces the data of a member that is stopped, and keeps the old data in a folder of its data
 * directory. It records its progress in that folder, so after a kill at any step, another one with
 * the same name continues. Immutable.
 */
public final class DataReplacement {
  private static final String STAGED = "staged";
  private static final String SET_ASIDE = "set-aside";
  private static final String INSTALLED = "installed";

  private final DataSwap swap;

  private DataReplacement(DataSwap swap) {
    this.swap = swap;
  }

  /** Writes the new data. */
  @FunctionalInterface
  public interface Writer {
    /** The directory does not exist yet. If it stays so, the member is left without data. */
    void writeTo(Path directory) throws IOException, InterruptedException;
  }

  /**
   * Describes the replacement of a member of etcd.
   *
   * @param name tells this replacement from all others of the directory
   */
  public static DataReplacement ofEtcd(Path dataDirectory, String name) {
    return new DataReplacement(DataSwap.ofEtcd(dataDirectory, folder(name)));
  }

  /** The same for a Lodestone store. */
  public static DataReplacement ofStore(Path dataDirectory, String name) {
    return new DataReplacement(DataSwap.ofAll(dataDirectory, folder(name)));
  }

  /** Returns where the old data will be, relative to the data directory. */
  public static Path oldData(String name) {
    return DataSwap.ofAll(Path.of(""), folder(name)).old();
  }

  private static String folder(String name) {
    return DataSwap.PREFIX + name;
  }

  /** Moves nothing before the new data are complete. */
  public void run(Writer writer) throws IOException, InterruptedException {
    if (lacks(STAGED)) {
      swap.prepare(Optional.empty());
      writer.writeTo(swap.staged());
      record(STAGED);
    }
    if (lacks(SET_ASIDE)) {
      swap.setOldAside();
      record(SET_ASIDE);
    }
    if (lacks(INSTALLED)) {
      swap.installStaged();
      record(INSTALLED);
    }
  }

  private boolean lacks(String step) throws IOException {
    try {
      // Files.exists would take a folder that may not be read for one that is missing.
      return !Files.readAttributes(marker(step), BasicFileAttributes.class).isRegularFile();
    } catch (NoSuchFileException e) {
      return true;
    }
  }

  private void record(String step) throws IOException {
    DurableFiles.replace(marker(step), "");
  }

  private Path marker(String step) {
    return swap.directory().resolve(swap.aside()).resolve(step);
  }
}
