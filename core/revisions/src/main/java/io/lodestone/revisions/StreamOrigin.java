package io.lodestone.revisions;

/**
 * The cluster and the member from which a stream comes. Zero and empty values mean unknown. For
 * example, a snapshot file does not name its cluster.
 *
 * @param clusterId etcd's cluster id
 * @param memberId the member that was read
 * @param serverVersion the member's version, for example {@code 3.5.30}
 */
public record StreamOrigin(long clusterId, long memberId, String serverVersion) {
  public static final StreamOrigin UNKNOWN = new StreamOrigin(0, 0, "");
}
