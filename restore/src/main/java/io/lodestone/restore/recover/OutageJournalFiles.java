package io.lodestone.restore.recover;

import io.lodestone.api.FailureText;
import io.lodestone.repository.journal.JournalLocation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Finds and reads the files of the outage journals on one machine. Changes and locks nothing. */
@NullMarked
public record OutageJournalFiles(Machine machine) implements OutageJournalHost {
  /** The default directories, for agents of earlier releases, which record no location. */
  private static final List<String> USUAL_PARENTS =
      List.of("/var/lib/lodestone", "/var/tmp", "/tmp");

  private static final Pattern FOLDER = Pattern.compile("lodestone-journal\\.[0-9a-f]{16}");
  private static final Pattern FILE = Pattern.compile("\\d{9}\\.journal");

  @Override
  public List<Folder> findOutageJournals(List<JournalLocation> recorded) throws IOException {
    Set<String> paths = new TreeSet<>();
    recorded.forEach(location -> paths.add(location.folder()));
    for (String parent : USUAL_PARENTS) {
      if (Files.isReadable(machine.resolve(parent))) {
        machine.list(parent).stream()
            .filter(FOLDER.asMatchPredicate())
            .forEach(name -> paths.add(parent + "/" + name));
      }
    }
    return paths.stream().flatMap(path -> describe(path, recorded).stream()).toList();
  }

  private Optional<Folder> describe(String path, List<JournalLocation> recorded) {
    try {
      List<String> files = machine.list(path).stream().filter(FILE.asMatchPredicate()).toList();
      if (files.isEmpty()) {
        return Optional.empty();
      }
      return Optional.of(
          new Folder(
              path,
              files,
              untrustedOwner(path, recorded)
                  .map(user -> "it belongs to " + user + ", who is not known to run the agent")));
    } catch (IOException e) {
      return Optional.of(new Folder(path, List.of(), Optional.of(FailureText.of(e))));
    }
  }

  /** In a directory such as /tmp, any user could prepare changes for root to restore. */
  private Optional<String> untrustedOwner(String path, List<JournalLocation> recorded)
      throws IOException {
    Path folder = machine.resolve(path);
    PosixFileAttributeView parent =
        Files.getFileAttributeView(DurableFiles.parent(folder), PosixFileAttributeView.class);
    if (parent == null
        || !parent.readAttributes().permissions().contains(PosixFilePermission.OTHERS_WRITE)) {
      return Optional.empty();
    }
    UserPrincipal owner = Files.getOwner(folder, LinkOption.NOFOLLOW_LINKS);
    boolean trusted =
        owner.getName().equals("root")
            || recorded.contains(new JournalLocation(path, owner.getName()))
            || owner.equals(Files.getOwner(Path.of("/proc/self")));
    return trusted ? Optional.empty() : Optional.of(owner.getName());
  }

  @Override
  public byte[] readOutageJournal(String file, long offset) throws IOException {
    try (SeekableByteChannel channel = Files.newByteChannel(machine.resolve(file))) {
      return Channels.newInputStream(channel.position(offset)).readNBytes(LocalHost.CHUNK_BYTES);
    } catch (NoSuchFileException e) {
      return new byte[0]; // A running agent deletes each file once the repository has it.
    }
  }
}
