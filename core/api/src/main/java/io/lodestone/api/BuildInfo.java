package io.lodestone.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;
import org.jspecify.annotations.NullMarked;

/**
 * Identifies a build of Lodestone.
 *
 * @param commit ends in {@code -modified} if the sources had changes; {@link #UNKNOWN} for a build
 *     without git, and for libraries that run without the program
 */
@NullMarked
public record BuildInfo(String version, String commit) {
  public static final String UNKNOWN = "unknown";

  public BuildInfo {
    Objects.requireNonNull(version);
    Objects.requireNonNull(commit);
  }

  /** Reads the build that is running from the class path. */
  public static BuildInfo current() {
    Properties found = new Properties();
    load("/META-INF/maven/io.lodestone/lodestone-api/pom.properties", found);
    load("/io/lodestone/build.properties", found);
    return new BuildInfo(
        found.getProperty("version", UNKNOWN), found.getProperty("commit", UNKNOWN));
  }

  private static void load(String resource, Properties into) {
    try (InputStream in = BuildInfo.class.getResourceAsStream(resource)) {
      if (in != null) {
        into.load(in);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + resource, e);
    }
  }

  @Override
  public String toString() {
    return version + " (commit " + commit + ")";
  }
}
