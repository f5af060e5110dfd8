package io.lodestone.testkit;

import io.lodestone.sandbox.ProgramFolders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives processes wrong wall clocks, for tests. A file for each process says by how much its clock
 * is wrong. libfaketime (Debian's package of that name) puts itself between the process and the
 * clock. The monotonic clock, by which processes wait, stays correct, as when a machine's clock is
 * set.
 */
public record WallClocks(Path library, Path folder) {
  private static final Path INSIDE = Path.of("faketime", "libfaketimeMT.so.1");

  public WallClocks {
    if (!Files.isReadable(library)) {
      throw new IllegalArgumentException(
          "no libfaketimeMT.so.1 at " + library + ": install Debian's package libfaketime");
    }
  }

  /** Uses the library that {@code ./check} unpacks, or the system's; empty if there is none. */
  public static Optional<WallClocks> installed(Path folder) {
    List<Path> folders = new ArrayList<>(ProgramFolders.of("faketime", "usr/lib"));
    folders.add(Path.of("/usr/lib"));
    return folders.stream()
        .flatMap(WallClocks::libraries)
        .findFirst()
        .map(library -> new WallClocks(library, folder));
  }

  /** Finds the library below {@code lib}, where Debian has one folder for each architecture. */
  private static Stream<Path> libraries(Path lib) {
    try (DirectoryStream<Path> found =
        Files.newDirectoryStream(lib, entry -> Files.exists(entry.resolve(INSIDE)))) {
      List<Path> all = new ArrayList<>();
      found.forEach(entry -> all.add(entry.resolve(INSIDE)));
      return all.stream();
    } catch (NoSuchFileException | NotDirectoryException e) {
      return Stream.empty();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list " + lib, e);
    }
  }

  private Path file(String name) {
    return folder.resolve(name + ".clock");
  }

  /**
   * The environment variables for a process that uses the clock {@code name}. The clock is right
   * until it is set.
   */
  public Map<String, String> environment(String name) throws IOException {
    if (!Files.exists(file(name))) {
      set(name, Duration.ZERO);
    }
    return Map.of(
        "LD_PRELOAD", library.toString(),
        "FAKETIME_TIMESTAMP_FILE", file(name).toString(),
        "FAKETIME_CACHE_DURATION", "1",
        "FAKETIME_DONT_FAKE_MONOTONIC", "1",
        "FAKETIME_FORCE_MONOTONIC_FIX", "0");
  }

  /** Makes the clock wrong by {@code wrong} from now on; negative if it is slow. */
  public void set(String name, Duration wrong) throws IOException {
    Path next = Files.writeString(folder.resolve(name + ".clock.next"), sign(wrong));
    Files.move(next, file(name), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Fails if the library does not change the clock of a process. */
  public void requireWrong(String name) throws IOException, InterruptedException {
    set(name, Duration.ofDays(1));
    ProcessBuilder asked = new ProcessBuilder("date", "+%s");
    asked.environment().putAll(environment(name));
    Process date = asked.start();
    String told = new String(date.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    long wrong = Long.parseLong(told.strip()) - Instant.now().getEpochSecond();
    if (date.waitFor() != 0 || wrong < Duration.ofHours(23).toSeconds()) {
      throw new IOException(library + " does not change the clock of a process");
    }
  }

  private static String sign(Duration wrong) {
    return (wrong.isNegative() ? "-" : "+") + wrong.abs().toSeconds();
  }
}
