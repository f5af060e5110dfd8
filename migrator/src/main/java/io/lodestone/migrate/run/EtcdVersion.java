package io.lodestone.migrate.run;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.StatusResponse;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The major and minor version of an etcd member, which decide what the member can do. Immutable.
 */
public record EtcdVersion(int major, int minor) implements Comparable<EtcdVersion> {
  private static final Pattern PATCH_OF_3_5 = Pattern.compile("3\\.5\\.([0-9]{1,4})");
  private static final Pattern PATCH = Pattern.compile("[0-9]+\\.[0-9]+\\.([0-9]{1,4})");
  private static final int SAFE_PATCH_OF_3_5 = 26;
  private static final Pattern NUMBERS = Pattern.compile("([0-9]{1,4})\\.([0-9]{1,4})");

  /** Older versions have no API for leases and HashKV, and no nested transactions. */
  private static final EtcdVersion OLDEST_SOURCE = new EtcdVersion(3, 3);

  /** Older versions lose the remaining TTL of the leases in their data directories. */
  private static final EtcdVersion OLDEST_DESTINATION = new EtcdVersion(3, 4);

  public static EtcdVersion of(StatusResponse status) {
    return parse(status.getVersion());
  }

  /** Reads a version that begins with two numbers, such as {@code 3.5.30}. */
  public static EtcdVersion parse(String version) {
    Matcher numbers = NUMBERS.matcher(version);
    if (!numbers.lookingAt()) {
      throw new LodestoneException(
          "a member reports the version '" + version + "', which is not an etcd version",
          "use etcd members as endpoints: a migration needs the full etcd API");
    }
    return new EtcdVersion(Integer.parseInt(numbers.group(1)), Integer.parseInt(numbers.group(2)));
  }

  /** Whether this is a release of 3.5 that lacks the fixes for members which 3.6 depends on. */
  public static boolean mayStoreStaleMembers(String version) {
    Matcher patch = PATCH_OF_3_5.matcher(version);
    return patch.lookingAt() && Integer.parseInt(patch.group(1)) < SAFE_PATCH_OF_3_5;
  }

  /** Whether a release such as {@code 3.5.16} is older than another, also by its third number. */
  public static boolean isOlder(String release, String other) {
    int order = parse(release).compareTo(parse(other));
    return order != 0 ? order < 0 : patchOf(release) < patchOf(other);
  }

  private static int patchOf(String release) {
    Matcher patch = PATCH.matcher(release);
    return patch.lookingAt() ? Integer.parseInt(patch.group(1)) : 0;
  }

  public boolean canBeMoved() {
    return compareTo(OLDEST_SOURCE) >= 0;
  }

  public boolean takesPasswordHashes() {
    return compareTo(new EtcdVersion(3, 5)) >= 0;
  }

  public boolean snapshotsLearners() {
    return compareTo(new EtcdVersion(3, 5)) >= 0;
  }

  public boolean hasLearners() {
    return compareTo(new EtcdVersion(3, 4)) >= 0;
  }

  public boolean canBeMovedTo() {
    return compareTo(OLDEST_DESTINATION) >= 0;
  }

  @Override
  public int compareTo(EtcdVersion other) {
    return major != other.major
        ? Integer.compare(major, other.major)
        : Integer.compare(minor, other.minor);
  }
}
