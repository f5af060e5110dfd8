package io.lodestone.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.migrate.journal.Phase;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The progress of the destination, which replays the source's revisions. Immutable.
 *
 * @param replayedPerSecond how many revisions the destination has replayed per second, over the
 *     last seconds
 * @param writtenPerSecond how many revisions the source has written per second, over the same time
 * @param fallingBehind whether the source writes faster than the destination can replay
 */
public record MigrationStatus(
    Instant at,
    Phase phase,
    long sourceRevision,
    long destinationRevision,
    double replayedPerSecond,
    double writtenPerSecond,
    int leases,
    boolean fallingBehind) {

  /** The revisions to be replayed: on the destination, or on the source if a rollback came now. */
  public long lagRevisions() {
    long ahead = sourceRevision - destinationRevision;
    return Math.max(0, phase == Phase.REVERSE_SYNC ? -ahead : ahead);
  }

  /** How many seconds the destination needs to catch up at these rates; empty if it never does. */
  public OptionalLong secondsToCatchUp() {
    if (lagRevisions() == 0) {
      return OptionalLong.of(0);
    }
    double closedPerSecond = replayedPerSecond - writtenPerSecond;
    return closedPerSecond > 0
        ? OptionalLong.of((long) Math.ceil(lagRevisions() / closedPerSecond))
        : OptionalLong.empty();
  }

  public Map<String, Object> toMap() {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("at", at.toString());
    map.put("phase", phase.name());
    map.put("sourceRevision", sourceRevision);
    map.put("destinationRevision", destinationRevision);
    map.put("replayedPerSecond", replayedPerSecond);
    map.put("writtenPerSecond", writtenPerSecond);
    map.put("leases", leases);
    map.put("fallingBehind", fallingBehind);
    return map;
  }

  public static MigrationStatus of(JsonNode json) {
    return new MigrationStatus(
        Instant.parse(json.path("at").asText()),
        Phase.valueOf(json.path("phase").asText()),
        json.path("sourceRevision").asLong(),
        json.path("destinationRevision").asLong(),
        json.path("replayedPerSecond").asDouble(),
        json.path("writtenPerSecond").asDouble(),
        json.path("leases").asInt(),
        json.path("fallingBehind").asBoolean());
  }
}
