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
  /** The first archive is made after so many starts. */
  private static final int EARLY_STARTS = 4;

  /** The second is made once most kinds of program have run. */
  private static final int FULL_STARTS = 60;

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
    List<String> inputs = Stream.concat(Stream.of(java), entries(true)).toList();
    Path archives = Files.createDirectories(folder.resolve(fingerprint(inputs)));
    Path early = archives.resolve("early.jsa");
    Path full = archives.resolve("full.jsa");
    // If an earlier build has left many lists, one archive is enough.
    boolean inherited = loaded.size() > 2 * EARLY_STARTS && !Files.exists(classList(early));
    List<String> options = new ArrayList<>(List.of("-Xlog:cds=off", "-XX:ArchiveRelocationMode=0"));
    if (inherited || loaded.size() >= FULL_STARTS) {
      dumpOnce(java, loaded, full);
    } else {
      options.add("-XX:DumpLoadedClassList=" + Files.createTempFile(lists, "", ""));
      if (loaded.size() >= EARLY_STARTS) {
        dumpOnce(java, loaded, early);
      }
    }
    Stream.of(full, early)
        .filter(Files::exists)
        .findFirst()
        .ifPresent(archive -> options.add("-XX:SharedArchiveFile=" + archive));
    return options;
  }

  private static Path classList(Path archive) {
    return Path.of(archive + ".classes");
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
  private static void dumpOnce(String java, List<Path> lists, Path archive) throws IOException {
    Path classes = classList(archive);
    if (!classes.toFile().createNewFile()) {
      return;
    }
    Files.write(classes, union(lists));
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
