package io.lodestone.repository.chain;

import com.google.protobuf.ByteString;
import io.lodestone.api.ClusterId;
import io.lodestone.repository.format.Sha256;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One history of one cluster, with a backup log of its own. If the cluster goes back to an earlier
 * state, for example because it was restored, its new revisions do not continue the old log. Then a
 * new lineage begins, with the same cluster id and the next timeline. The same happens if the
 * cluster jumps to another history under its old id. Lineages are ordered by cluster, then by
 * timeline. Immutable.
 *
 * @param clusterId the cluster's id; if only the keys below a prefix are backed up, the number that
 *     {@link #history} computes from the id and the prefix
 * @param timeline the number of this history among those of the cluster, counted from 1
 */
public record Lineage(long clusterId, int timeline) implements Comparable<Lineage> {
  private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-([1-9][0-9]{0,8})");

  public Lineage {
    if (timeline < 1) {
      throw new IllegalArgumentException("timeline " + timeline);
    }
  }

  /** Reads what {@link #toString} has written; empty for anything else. */
  public static Optional<Lineage> parse(String name) {
    Matcher match = NAME.matcher(name);
    if (!match.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        new Lineage(Long.parseUnsignedLong(match.group(1), 16), Integer.parseInt(match.group(2))));
  }

  /**
   * The number that a cluster's history has in names: the cluster's id, or for the keys below a
   * prefix the first 64 bits of a hash of both.
   */
  public static long history(ClusterId cluster, Optional<ByteString> prefix) {
    if (prefix.isEmpty()) {
      return cluster.value();
    }
    ByteString both =
        ByteString.copyFromUtf8(String.format(Locale.ROOT, "%016x/", cluster.value()))
            .concat(prefix.get());
    return Long.parseUnsignedLong(Sha256.of(both).hex().substring(0, 16), 16);
  }

  public Lineage previousTimeline() {
    return new Lineage(clusterId, timeline - 1);
  }

  public Lineage nextTimeline() {
    return new Lineage(clusterId, timeline + 1);
  }

  @Override
  public int compareTo(Lineage other) {
    return Comparator.comparing(Lineage::clusterId, Long::compareUnsigned)
        .thenComparingInt(Lineage::timeline)
        .compare(this, other);
  }

  /** The name as used in object names: {@code <cluster id, 16 hex digits>-<timeline>}. */
  @Override
  public String toString() {
    return HexFormat.of().toHexDigits(clusterId) + "-" + timeline;
  }
}
