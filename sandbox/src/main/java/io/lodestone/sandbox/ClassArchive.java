package io.lodestone.sandbox;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets the JVMs that a module's tests start share parsed classes (AppCDS). The first of them list
 * the classes that they load. An archive of those is then made in the background, and later ones
 * start from it. Several processes may use one folder. Thread-safe.
 */
record ClassArchive(Path folder) {
  /**
   * An archive is made after so many starts: soon, and again once most kinds of program have run.
   */
  private static final List<Integer> AFTER_STARTS = List.of(4, 60);

  /**
   * A class, a method handle or a lambda. Threads of a JVM sometimes write into each other's lines,
   * and one such line would make the whole list invalid.
   */
  private static final Pattern WELL_FORMED =
      Pattern.compile(
          "[\\w/$]+"
              + "|@lambda-form-invoker \\[\\w+\\]( [\\w.$]+){1,3}"
              + "|@lambda-proxy( [\\w/$]+){2}( \\([\\w/$;)\\[]+){2}"
              + " REF_\\w+( [\\w/$<>]+){2}( \\([\\w/$;)\\[]+){2}");

  /**
   * This JVM's class path with the jars first, since an archive holds only for such a beginning.
   */
  static String classPath() {
    return Stream.concat(entries(true), entries(false))
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static Stream<String> entries(boolean jars) {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(entry -> !entry.isEmpty() && entry.endsWith(".jar") == jars);
  }

  /** The options for the next JVM. */
  List<String> options(String java) throws IOException {
    Path lists = Files.createDirectories(folder.resolve("loaded"));
    List<Path> loaded;
    try (Stream<Path> files = Files.list(lists)) {
      loaded = files.toList();
    }
    List<String> options = new ArrayList<>(List.of("-Xlog:cds=off", "-XX:ArchiveRelocationMode=0"));
    List<Integer> reached = AFTER_STARTS.stream().filter(n -> n <= loaded.size()).toList();
    if (reached.size() < AFTER_STARTS.size()) {
      options.add("-XX:DumpLoadedClassList=" + Files.createTempFile(lists, "", ""));
    }
    List<String> inputs = Stream.concat(Stream.of(java), entries(true)).toList();
    Path archives = Files.createDirectories(folder.resolve(fingerprint(inputs)));
    for (int starts : reached) {
      Path archive = archives.resolve(starts + ".jsa");
      Path classes = archives.resolve(starts + ".classes");
      if (Files.exists(archive)) {
        options.add("-XX:SharedArchiveFile=" + archive); // the last one counts
      } else if (starts == reached.get(reached.size() - 1) && classes.toFile().createNewFile()) {
        dump(java, Files.write(classes, union(loaded)), archive);
      }
    }
    return options;
  }

  /**
   * Changes with any of these files, as the validity of an archive does. A JVM that is given an
   * invalid one does not say so, and starts even without the JDK's own archive.
   */
  static String fingerprint(List<String> files) {
    return Integer.toHexString(
        files.stream().map(file -> file + new File(file).lastModified()).toList().hashCode());
  }

  /** The lines of all lists, each once. */
  static Set<String> union(List<Path> lists) throws IOException {
    Set<String> classes = new LinkedHashSet<>();
    for (Path list : lists) {
      String text = Files.readString(list, StandardCharsets.ISO_8859_1);
      // A JVM that runs, or was killed, may have written half a line.
      text.substring(0, text.lastIndexOf('\n') + 1)
          .lines()
          .map(line -> line.replaceFirst(" id: .*", ""))
          .filter(WELL_FORMED.asMatchPredicate())
          .forEach(classes::add);
    }
    return classes;
  }

  /** If this fails, JVMs only start as slowly as before; a log beside the archive says why. */
  private static void dump(String java, Path classes, Path archive) throws IOException {
    String jars = entries(true).collect(Collectors.joining(File.pathSeparator));
    ChildProcess unused =
        ChildProcess.start(
            List.of(
                "sh",
                "-c",
                "\"$@\" -XX:SharedArchiveFile=\"$0.partial\" && mv \"$0.partial\" \"$0\"",
                archive.toString(),
                java,
                "-Xshare:dump",
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:SharedClassListFile=" + classes,
                "-cp",
                jars),
            Map.of(),
            Path.of(archive + ".log"));
  }
}
