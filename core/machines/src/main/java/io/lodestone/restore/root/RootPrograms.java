package io.lodestone.restore.root;

import io.lodestone.api.LodestoneException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Starts programs, so that nobody gains root's rights or secrets by replacing one. A program counts
 * as another user's if that user can change it, or any folder or link on the way to it. Stateless.
 */
public final class RootPrograms {
  private static final int NOBODY = 65534;
  private static final int MAX_LINKS = 40;
  private static final String SYSTEM_PATH =
      "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  private RootPrograms() {}

  /**
   * Prepares a program that needs this process's rights and variables, such as {@code systemctl}.
   * Fails with a hint if it is another user's.
   *
   * @param command begins with a path, or with a name on the {@code PATH}
   */
  public static ProcessBuilder trusted(List<String> command) throws IOException {
    String name = command.get(0);
    Optional<Path> program =
        name.contains("/") ? Optional.of(Path.of(name)).filter(Files::exists) : onPath(name);
    if (program.isEmpty() || !Entry.needsCare(program.get())) {
      return new ProcessBuilder(command);
    }
    requireTrusted(program.get());
    List<String> checked = new ArrayList<>(command);
    checked.set(0, program.get().toString());
    return new ProcessBuilder(checked);
  }

  /**
   * Prefers a trusted program, since a PATH that came through sudo may begin with the user's
   * folders.
   */
  private static Optional<Path> onPath(String name) {
    List<Path> all = candidates(name, System.getenv().getOrDefault("PATH", SYSTEM_PATH)).toList();
    return all.stream()
        .filter(RootPrograms::isTrusted)
        .findFirst()
        .or(() -> all.stream().findFirst());
  }

  /** Fails with a hint if this process is root, and the program is another user's. */
  private static void requireTrusted(Path program) throws IOException {
    Optional<Path> weakest = writers(program).keySet().stream().findFirst();
    if (weakest.isPresent()) {
      throw new LodestoneException(
          "root does not run " + program + ", since another user can change " + weakest.get(),
          "if you trust the program, run 'chown -h root:root %1$s' and 'chmod go-w %1$s', or install it in /usr/bin"
              .formatted(weakest.get()));
    }
  }

  /** Returns whether this process may run the program with its own rights. */
  public static boolean isTrusted(Path program) {
    try {
      return writers(program).isEmpty();
    } catch (IOException e) {
      return false; // What cannot be examined is not trusted.
    }
  }

  /**
   * Prepares a command whose output goes to one stream, and that gets no variable but {@code PATH}.
   * Its first words must come from {@link #asOwner}, or name a trusted program.
   */
  public static ProcessBuilder isolated(List<String> command) throws IOException {
    ProcessBuilder builder = trusted(command).redirectErrorStream(true);
    // etcd 3.4 does not start on ARM without that one variable.
    builder.environment().keySet().retainAll(Set.of("PATH", "ETCD_UNSUPPORTED_ARCH"));
    return builder;
  }

  /** Prepares an {@linkplain #isolated isolated} run of any user's program, as that user. */
  public static ProcessBuilder isolatedAsOwner(Path program, List<String> arguments)
      throws IOException {
    List<String> command = new ArrayList<>(asOwner(program));
    command.addAll(arguments);
    return isolated(command).directory(new File("/"));
  }

  /** Returns the words that run a program as its {@linkplain #userOf user}, without a terminal. */
  public static List<String> asOwner(Path program) throws IOException {
    Optional<String> user = userOf(program);
    String path = program.toAbsolutePath().toString();
    if (user.isEmpty()) {
      return List.of(path);
    }
    return List.of(
        tool("setsid", program),
        tool("setpriv", program),
        "--reuid=" + user.get(),
        "--regid=" + NOBODY,
        "--clear-groups",
        "--no-new-privs",
        path);
  }

  /**
   * Returns the number of the user as whom root runs a program; empty if that is root itself. If
   * several users can change the program, none of them may gain another's rights, so it is nobody.
   */
  public static Optional<String> userOf(Path program) throws IOException {
    return writers(program).values().stream()
        .distinct()
        .reduce((first, second) -> NOBODY)
        .map(String::valueOf);
  }

  private static String tool(String name, Path program) {
    return candidates(name, SYSTEM_PATH)
        .filter(RootPrograms::isTrusted)
        .findFirst()
        .orElseThrow(
            () ->
                new LodestoneException(
                    "another user can change "
                        + program
                        + ", and root needs "
                        + name
                        + " to run it",
                    "install util-linux, or give the program and its folders to root"))
        .toString();
  }

  private static Stream<Path> candidates(String name, String folders) {
    return Stream.of(folders.split(":"))
        .map(folder -> Path.of(folder, name).toAbsolutePath())
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file));
  }

  /** Returns the places on the way to a program that other users can change, and those users. */
  private static Map<Path, Integer> writers(Path program) throws IOException {
    Map<Path, Integer> found = new LinkedHashMap<>();
    if (Entry.needsCare(program)) {
      addWriters(program.toAbsolutePath(), MAX_LINKS, found);
    }
    return found;
  }

  private static void addWriters(Path path, int linksLeft, Map<Path, Integer> found)
      throws IOException {
    Path reached = Path.of("/");
    for (Path name : path) {
      Path next = reached.resolve(name);
      Entry entry = Entry.at(next);
      if (!entry.isLink() && isOpen(next, entry)) {
        found.put(next, NOBODY);
      } else if (!entry.belongsToRoot()) {
        found.put(next, entry.uid());
      }
      if (entry.isLink() && !next.startsWith("/proc")) {
        if (linksLeft == 0) {
          throw new IOException(path + " has too many levels of symbolic links");
        }
        addWriters(reached.resolve(Files.readSymbolicLink(next)), linksLeft - 1, found);
      }
      reached = next;
    }
  }

  /**
   * Returns whether users besides its owner can change it. The group of a user's file is usually
   * that user's own, and Debian's group staff is equal to root.
   */
  private static boolean isOpen(Path path, Entry entry) throws IOException {
    if (entry.isDirectory() && (entry.mode() & 01000) != 0) {
      return false;
    }
    return (entry.mode() & 0002) != 0
        || ((entry.mode() & 0020) != 0
            && entry.belongsToRoot()
            && entry.gid() != 0
            && !Files.readAttributes(path, PosixFileAttributes.class)
                .group()
                .getName()
                .equals("staff"));
  }
}
