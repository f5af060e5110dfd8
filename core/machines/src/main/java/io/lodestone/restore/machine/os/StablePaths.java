package io.lodestone.restore.machine.os;

import com.google.common.base.Splitter;
import io.lodestone.restore.machine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses the paths for a unit. The real folders of Java and of this program often have a version
 * in their name, so a link that an update moves is preferred. Stateless.
 */
@NullMarked
public final class StablePaths {
  private StablePaths() {}

  public static Path launcher(Machine machine, Path real) throws IOException {
    return firstLeadingTo(real, List.of(machine.resolve("/opt/lodestone/lodestone")));
  }

  public static Path javaHome() throws IOException {
    return javaHome(Path.of(System.getProperty("java.home")), System.getenv());
  }

  static Path javaHome(Path real, Map<String, String> variables) throws IOException {
    List<Path> links = new ArrayList<>();
    links.add(Path.of("/usr/lib/jvm/jre-" + Runtime.version().feature()));
    links.add(Path.of(variables.getOrDefault("JAVA_HOME", "")));
    for (String folder : Splitter.on(':').split(variables.getOrDefault("PATH", ""))) {
      links.add(Path.of(folder, "..").normalize());
    }
    return firstLeadingTo(real, links);
  }

  private static Path firstLeadingTo(Path real, List<Path> links) throws IOException {
    for (Path link : links) {
      if (link.isAbsolute()
          && !link.equals(real)
          && Files.exists(link)
          && Files.exists(real)
          && Files.isSameFile(link, real)) {
        return link;
      }
    }
    return real;
  }

  /**
   * Returns the script that has started this process; empty if the process was started otherwise.
   */
  public static Optional<Path> ownLauncher() {
    return Optional.ofNullable(System.getProperty("lodestone.launcher")).map(Path::of);
  }
}
