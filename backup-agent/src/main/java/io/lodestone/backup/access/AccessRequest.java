package io.lodestone.backup.access;

import java.nio.file.Path;
import java.util.Optional;

/**
 * What a command needs, and what its options have said about the settings. Immutable.
 *
 * @param file the settings file, if the command names it
 * @param cluster the cluster in that file, if the command names it
 * @param namesTarget whether the command names endpoints or a repository itself
 * @param worksWithoutSettings whether settings that cannot be read are only worth a warning
 */
public record AccessRequest(
    Optional<Path> file,
    Optional<String> cluster,
    RepositoryNeed repository,
    boolean namesTarget,
    boolean worksWithoutSettings) {
  /** For a command with settings of its own. It selects no cluster, but gets a saved login. */
  public static final AccessRequest SELECTS_NOTHING =
      new AccessRequest(Optional.empty(), Optional.empty(), RepositoryNeed.NONE, true, false);

  /** How much a command depends on the settings for its repository, in rising order. */
  public enum RepositoryNeed {
    /** It opens none, or reads another source. */
    NONE,
    /** It names its own, or takes that of a selected cluster. */
    OPTIONAL,
    /** It takes the only cluster of the settings, unless etcdctl's variables name another. */
    PREFERRED,
    /** It names none, and cannot do without. */
    REQUIRED
  }

  boolean namesSettings() {
    return file.isPresent() || cluster.isPresent();
  }
}
