package io.lodestone.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that root follows no link of another user. It runs a step once to see which paths the step
 * changes. Then it repeats the step from the same state for each of those paths and the folders
 * above them, with another user's link in that place. Needs root. Confined to one thread.
 *
 * @param tree holds all that the steps change
 * @param scratch a folder outside of it
 * @param ignored selects the paths, relative to the tree, that only the test's stand-ins write
 */
@NullMarked
public record PlantedLinks(Path tree, Path scratch, Predicate<Path> ignored) {
  private static final int OTHER_USER = 4321;

  /** Work on the tree. */
  public interface Step {
    void run() throws IOException, InterruptedException;
  }

  /**
   * Fails if the step changes anything behind a link. Leaves the tree as the step does without
   * links, and returns the paths that were tried.
   */
  public Set<Path> check(Step step) throws IOException, InterruptedException {
    Path before = scratch.resolve("before");
    Path after = scratch.resolve("after");
    copy(tree, before);
    Map<Path, String> first = describe(tree);
    step.run();
    copy(tree, after);
    Set<Path> touched = touched(first, describe(tree));
    for (Path path : touched) {
      copy(before, tree);
      tryWithLinkAt(path, Files.isRegularFile(after.resolve(path)), step);
    }
    copy(after, tree);
    return touched;
  }

  private Set<Path> touched(Map<Path, String> before, Map<Path, String> after) {
    Set<Path> touched = new TreeSet<>();
    for (Path path : Stream.concat(before.keySet().stream(), after.keySet().stream()).toList()) {
      if (!Objects.equals(before.get(path), after.get(path)) && !ignored.test(path)) {
        for (int names = 1; names <= path.getNameCount(); names++) {
          touched.add(path.subpath(0, names));
        }
      }
    }
    touched.remove(Path.of(""));
    return touched;
  }

  /** The link leads to what was in its place, so that the step gets as far as it can. */
  private void tryWithLinkAt(Path path, boolean becomesFile, Step step)
      throws IOException, InterruptedException {
    Path link = tree.resolve(path);
    Path victims = scratch.resolve("victims");
    deleteTree(victims);
    Path victim = Files.createDirectory(victims).resolve("victim");
    if (Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
      Files.move(link, victim);
    } else if (becomesFile) {
      Files.writeString(victim, "");
    } else {
      Files.createDirectory(victim);
    }
    Files.createDirectories(Objects.requireNonNull(link.getParent()));
    Files.createSymbolicLink(link, victim);
    Files.setAttribute(link, "unix:uid", OTHER_USER, LinkOption.NOFOLLOW_LINKS);
    Map<Path, String> untouched = describe(victims);
    String outcome = "succeeded";
    try {
      step.run();
    } catch (IOException | RuntimeException e) {
      outcome = "failed with " + e;
    }
    Map<Path, String> found = describe(victims);
    if (!found.equals(untouched)) {
      throw new AssertionError(
          "root followed the link at %s and %s; %s became %s"
              .formatted(path, outcome, untouched, found));
    }
  }

  private static Map<Path, String> describe(Path top) throws IOException {
    Map<Path, String> all = new TreeMap<>();
    for (Path path : walk(top)) {
      String names =
          Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
              ? "unix:uid,gid,mode,ino,size,lastModifiedTime"
              : "unix:uid,gid,mode,ino";
      all.put(
          top.relativize(path),
          new TreeMap<>(Files.readAttributes(path, names, LinkOption.NOFOLLOW_LINKS)).toString());
    }
    return all;
  }

  private static void copy(Path from, Path to) throws IOException {
    deleteTree(to);
    for (Path path : walk(from)) {
      Files.copy(
          path,
          to.resolve(from.relativize(path)),
          StandardCopyOption.COPY_ATTRIBUTES,
          LinkOption.NOFOLLOW_LINKS);
    }
  }

  private static void deleteTree(Path top) throws IOException {
    if (Files.exists(top)) {
      for (Path path : walk(top).stream().sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  private static List<Path> walk(Path top) throws IOException {
    try (Stream<Path> paths = Files.walk(top)) {
      return paths.toList();
    }
  }
}
