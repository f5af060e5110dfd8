package io.lodestone.sandbox;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Builds the command that runs a class of this JVM's class path in a new JVM. */
public final class JavaProgram {
  /**
   * Options for a quick start. Such a program ends before a garbage collector with threads of its
   * own, or full compilation, pays off. Its classes are not verified, since they also run in this
   * JVM; this saves a sixth of the start. Like {@code ./lodestone}, it does without Netty's
   * diagnostics.
   */
  private static final List<String> QUICK_START =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:Tier3InvocationThreshold=800",
          "-XX:Tier3MinInvocationThreshold=400",
          "-XX:Tier3CompileThreshold=4000",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote",
          "-Dio.netty.jfr.enabled=false",
          "-Dio.netty.leakDetection.level=disabled");

  /**
   * Options against the warnings that newer JDKs print about gRPC and zstd. {@code ./lodestone} has
   * them too.
   */
  private static final List<String> WITHOUT_WARNINGS =
      List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow");

  private static final int FIRST_THAT_WARNS = 24;

  /** The property that names the folder with unpacked native libraries, if there is one. */
  private static final String NATIVE = "lodestone.native";

  /** The property that names a folder for a {@link ClassArchive}, where tests start many JVMs. */
  private static final String ARCHIVE = "lodestone.classes";

  private JavaProgram() {}

  /**
   * The command that runs {@code main}.
   *
   * @param options of the JVM, read last
   */
  public static List<String> command(Class<?> main, List<String> options, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(QUICK_START);
    if (Runtime.version().feature() >= FIRST_THAT_WARNS) {
      command.addAll(WITHOUT_WARNINGS);
    }
    String kept = System.getProperty(NATIVE);
    if (kept != null) {
      command.add("-D" + NATIVE + "=" + kept);
    }
    command.addAll(classOptions(command.get(0)));
    command.addAll(options);
    command.add(main.getName());
    command.addAll(List.of(arguments));
    return command;
  }

  private static List<String> classOptions(String java) {
    String folder = System.getProperty(ARCHIVE);
    // Newer JDKs complain of an archive that was made with other options, and run few of these
    // tests.
    if (folder == null || Runtime.version().feature() >= FIRST_THAT_WARNS) {
      return List.of("-cp", System.getProperty("java.class.path"));
    }
    try {
      return Stream.concat(
              new ClassArchive(Path.of(folder)).options(java).stream(),
              Stream.of("-cp", ClassArchive.classPath()))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
