package io.lodestone.repository.state;

import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the folder for an agent's state and spools: a lasting one that belongs to this user.
 * Creates nothing. Immutable.
 *
 * <p>The unit of {@code init} has no {@code StateDirectory}, since systemd would give all of {@code
 * /var/lib/lodestone} to root, including the data of a store that runs as another user.
 *
 * @param root where the machine's {@code /} is seen
 */
public record StateFolder(Path root, Map<String, String> environment) {
  private static final Logger LOG = LoggerFactory.getLogger(StateFolder.class);

  private static final String USUAL = "var/lib/lodestone";
  private static final String SPARE = "var/lib/lodestone-agent";

  /** Earlier builds wrote this into all settings, so it does not count as a choice. */
  private static final Path FORMER_DEFAULT = Path.of("/var/tmp");

  /**
   * Returns the spool directory of an agent with these settings.
   *
   * @param named their {@code spool-directory}
   */
  public Path choose(Path settings, Optional<Path> named) {
    return named
        .filter(folder -> !folder.equals(FORMER_DEFAULT))
        .or(() -> lasting(settings))
        .or(() -> named)
        .orElse(Path.of(System.getProperty("java.io.tmpdir")));
  }

  /**
   * The folder for state that commands must find, whatever the settings say; empty if none fits.
   */
  public Optional<Path> lasting(Path settings) {
    try {
      for (Path folder :
          isTemporary(settings) ? variable("STATE_DIRECTORY").stream().toList() : candidates()) {
        if (isOwn(folder) && !holdsMemberData(folder)) {
          return Optional.of(folder);
        }
      }
    } catch (IOException e) {
      LOG.atWarn().setCause(e).log("cannot choose a lasting folder; set spool-directory");
    }
    return Optional.empty();
  }

  /** The existing folders of this user, and those of the machine that one user controls. */
  List<Path> toRead() throws IOException {
    List<Path> folders = new ArrayList<>();
    for (Path folder : candidates()) {
      boolean ofMachine = folder.equals(root.resolve(USUAL)) || folder.equals(root.resolve(SPARE));
      if (Files.isDirectory(folder) && (ofMachine ? !isShared(folder) : isOwn(folder))) {
        folders.add(folder);
      }
    }
    return folders;
  }

  private List<Path> candidates() {
    Path usual = root.resolve(USUAL);
    Path spare = root.resolve(SPARE);
    List<Path> folders = new ArrayList<>();
    variable("STATE_DIRECTORY").ifPresent(folders::add);
    // Once the spare folder has state, it stays in use when the usual one becomes free.
    folders.addAll(Files.exists(spare) ? List.of(spare, usual) : List.of(usual, spare));
    variable("XDG_STATE_HOME")
        .or(() -> variable("HOME").map(home -> home.resolve(".local/state")))
        .ifPresent(state -> folders.add(state.resolve("lodestone")));
    return folders;
  }

  private Optional<Path> variable(String name) {
    return Optional.of(environment.getOrDefault(name, "").split(":", -1)[0])
        .filter(value -> value.startsWith("/"))
        .map(Path::of);
  }

  /** Settings below a directory such as /tmp are a trial, which should leave nothing behind. */
  private boolean isTemporary(Path settings) throws IOException {
    for (Path folder = settings.toAbsolutePath().normalize().getParent();
        folder != null && !folder.equals(root);
        folder = folder.getParent()) {
      if (Files.exists(folder) && isShared(folder)) {
        return true;
      }
    }
    return false;
  }

  /** Whether the folder is this user's, or would be created in a folder of this user. */
  private static boolean isOwn(Path folder) throws IOException {
    Path existing = folder;
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    return Files.isDirectory(existing)
        && Files.isWritable(existing)
        && !isShared(existing)
        && PrivateFiles.isThisUser(Files.getOwner(existing));
  }

  private static boolean isShared(Path folder) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(folder, PosixFileAttributeView.class);
    return view != null
        && view.readAttributes().permissions().contains(PosixFilePermission.OTHERS_WRITE);
  }

  /** The state must survive the loss of a data directory. */
  private static boolean holdsMemberData(Path folder) {
    return Stream.of("store", "raft", "member").map(folder::resolve).anyMatch(Files::isDirectory);
  }
}
