package io.lodestone.restore.swap;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.InPlaceDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells a volume that is not mounted from one that has lost its data. Immutable. */
public record Volumes(Machine machine) {
  private static final String MOUNTS = "/proc/self/mountinfo";
  private static final int MOUNT_POINT_FIELD = 4;
  private static final int DEEPEST_MEMBER = 5;
  private static final Pattern OCTAL = Pattern.compile("\\\\([0-7]{3})");

  /** Returns where the volume of a path is mounted. The path need not exist. */
  public String mountPointOf(String path) throws IOException {
    Path real = withoutLinks(path);
    return column(MOUNTS, MOUNT_POINT_FIELD).stream()
        .filter(point -> real.startsWith(machine.resolve(point)))
        .max(Comparator.comparing(String::length))
        .orElse("/");
  }

  /**
   * Fails with a hint if the volume of a path may be absent.
   *
   * @param recorded its mount point when it last had data
   */
  public void requireMounted(String path, Optional<String> recorded) throws IOException {
    String present = mountPointOf(path);
    if (recorded.isPresent() && !recorded.get().equals(present)) {
      throw notMounted(
          path + " was on the volume at " + recorded.get() + ", and is now on that at " + present);
    }
    for (String point : column("/etc/fstab", 1)) {
      Path listed = machine.resolve(point);
      if (point.startsWith("/")
          && withoutLinks(path).startsWith(listed)
          && !machine.resolve(present).startsWith(listed)) {
        throw notMounted(point + " is in /etc/fstab, but is not mounted");
      }
    }
  }

  /**
   * Fails with a hint if a container may look for the data in another place than etcd does: outside
   * of any volume, or beside a member's data.
   */
  public void requireOnlyPlaceOnVolume(String dataDirectory) throws IOException {
    String point = mountPointOf(dataDirectory);
    if (point.equals("/")) {
      throw new LodestoneException(
          dataDirectory + " is not on a volume", "give this container the volume mounts of etcd's");
    }
    Optional<Path> other =
        findMember(machine.resolve(point), withoutLinks(dataDirectory), DEEPEST_MEMBER);
    if (other.isPresent()) {
      throw new LodestoneException(
          other.get() + " has a member's data",
          "if etcd uses them, correct ETCD_DATA_DIR; if not, move them off the volume");
    }
  }

  private static Optional<Path> findMember(Path folder, Path own, int depth) throws IOException {
    if (depth == 0
        || !Files.isDirectory(folder)
        || !Files.isReadable(folder)
        || String.valueOf(folder.getFileName()).startsWith("lodestone-recover-")) {
      return Optional.empty();
    }
    if (!folder.equals(own) && Files.exists(folder.resolve("member/snap/db"))) {
      return Optional.of(folder);
    }
    for (Path entry : InPlaceDirectory.content(folder)) {
      Optional<Path> found = findMember(entry, own, depth - 1);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  /** Returns how many bytes a user other than root can still write below a path. */
  public long usableBytes(String path) throws IOException {
    return nearestExisting(machine.resolve(path)).toFile().getUsableSpace();
  }

  private Path withoutLinks(String path) throws IOException {
    Path whole = machine.resolve(path);
    Path existing = nearestExisting(whole);
    if (Files.notExists(existing)) {
      throw notMounted("the link " + existing + " leads nowhere");
    }
    // The links of a machine that is seen from outside would lead to this one's files.
    return machine.root().equals(Path.of("/"))
        ? existing.toRealPath().resolve(existing.relativize(whole))
        : whole;
  }

  private static Path nearestExisting(Path path) {
    return Files.notExists(path, LinkOption.NOFOLLOW_LINKS)
        ? nearestExisting(DurableFiles.parent(path))
        : path;
  }

  private List<String> column(String table, int index) throws IOException {
    Optional<Path> file = machine.find(table);
    if (file.isEmpty()) {
      return List.of();
    }
    return new String(Files.readAllBytes(file.get()), StandardCharsets.UTF_8)
        .lines()
        .map(Splitter.on(CharMatcher.anyOf(" \t")).omitEmptyStrings()::splitToList)
        .filter(fields -> fields.size() > index && !fields.get(0).startsWith("#"))
        .map(fields -> unescape(fields.get(index)))
        .toList();
  }

  private static String unescape(String field) {
    return OCTAL
        .matcher(field)
        .replaceAll(
            code ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
  }

  private static LodestoneException notMounted(String message) {
    return new LodestoneException(
            message, "mount the volume; if it is gone for good, recover by hand")
        .remediedBy(RecoveryRemedy.RECOVER_BY_HAND);
  }
}
