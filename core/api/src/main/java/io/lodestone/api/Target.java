package io.lodestone.api;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Something that a {@link Plan} will change. Its text names it for people. */
@NullMarked
public sealed interface Target {
  /** A running cluster. An address does not identify one, since another can take it over. */
  record Cluster(ClusterId id) implements Target {
    @Override
    public String toString() {
      return "cluster " + id;
    }
  }

  /**
   * A repository of backups.
   *
   * @param location its address, without credentials
   */
  record Backup(String location) implements Target {
    @Override
    public String toString() {
      return "the repository " + location;
    }
  }

  /** A file or a folder of this machine. */
  record LocalPath(Path path) implements Target {
    @Override
    public String toString() {
      return path.toString();
    }
  }

  /**
   * Anything else, such as a machine, a StatefulSet or a proxy.
   *
   * @param kind a noun in lower case
   */
  record Named(String kind, String name) implements Target {
    @Override
    public String toString() {
      return kind + " " + name;
    }
  }
}
