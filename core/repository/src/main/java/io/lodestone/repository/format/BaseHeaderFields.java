package io.lodestone.repository.format;

import com.google.protobuf.ByteString;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;

/**
 * The header fields that only BASE entries have. A BASE entry holds the complete state of a source.
 * These fields say where, when and why the state was captured, and how many leases, users and other
 * items besides keys it contains. Cluster and member id are in hex. Immutable.
 *
 * @param previousBaseSeq number of the previous BASE entry, 0 if this is the first
 * @param prefixBase64 the prefix of all keys, if the backup holds only keys with one prefix
 */
public record BaseHeaderFields(
    String clusterId,
    String memberId,
    String serverVersion,
    Instant capturedAt,
    Reason reason,
    long previousBaseSeq,
    SideCounts side,
    Optional<String> prefixBase64) {

  /** How many leases, users, roles, alarms and members the base has. */
  public record SideCounts(long leases, long users, long roles, long alarms, long members) {}

  public static BaseHeaderFields of(BaseStart start, long previousBaseSeq, SideCounts side) {
    StreamOrigin origin = start.origin();
    return new BaseHeaderFields(
        Long.toHexString(origin.clusterId()),
        Long.toHexString(origin.memberId()),
        origin.serverVersion(),
        start.capturedAt(),
        start.reason(),
        previousBaseSeq,
        side,
        start.prefix().map(prefix -> Base64.getEncoder().encodeToString(prefix.toByteArray())));
  }

  /** The prefix of all keys; empty for the whole keyspace. */
  public Optional<ByteString> prefix() {
    return prefixBase64.map(text -> ByteString.copyFrom(Base64.getDecoder().decode(text)));
  }

  public StreamOrigin origin() {
    return new StreamOrigin(
        Long.parseUnsignedLong(clusterId, 16), Long.parseUnsignedLong(memberId, 16), serverVersion);
  }
}
