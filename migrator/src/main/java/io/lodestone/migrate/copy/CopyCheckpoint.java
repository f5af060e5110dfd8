package io.lodestone.migrate.copy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.json.JsonMappers;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a {@link KeyCopy}, which is stored as a JSON object in a key of the destination.
 * Immutable.
 *
 * @param source the source's cluster id, in hex
 * @param prefix the prefix of the copied keys at the source
 * @param toPrefix their prefix at the destination; null in checkpoints of early builds
 * @param revision the source's revision up to which the destination has all changes, if {@code
 *     complete} is true
 * @param complete false while both clusters are compared key by key
 * @param leases whether copied keys have leases that only a running copy keeps alive
 * @param writer the run that wrote the checkpoint
 * @param sequence the number of writes of that run so far
 */
record CopyCheckpoint(
    String source,
    String prefix,
    @Nullable String toPrefix,
    long revision,
    boolean complete,
    boolean leases,
    String writer,
    long sequence) {
  private static final ObjectMapper JSON =
      JsonMappers.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  static CopyCheckpoint none(String source, String prefix, String toPrefix) {
    return new CopyCheckpoint(source, prefix, toPrefix, 0, false, false, "nobody", 0);
  }

  /** This checkpoint, if its copy has begun to write where {@code fresh} is going to. */
  Optional<CopyCheckpoint> continuedAs(CopyCheckpoint fresh) {
    boolean samePlace = toPrefix == null || toPrefix.equals(fresh.toPrefix);
    return revision > 0 && samePlace
        ? Optional.of(
            new CopyCheckpoint(
                source, prefix, fresh.toPrefix, revision, complete, leases, writer, sequence))
        : Optional.empty();
  }

  static CopyCheckpoint of(ByteString value, String key) {
    try {
      CopyCheckpoint read = JSON.readValue(value.toByteArray(), CopyCheckpoint.class);
      if (read != null && read.source() != null && read.prefix() != null && read.writer() != null) {
        return read;
      }
    } catch (IOException e) {
      throw notOne(key, e);
    }
    throw notOne(key, null);
  }

  private static LodestoneException notOne(String key, Throwable cause) {
    return new LodestoneException(
            "the destination's key " + key + " does not contain a copy checkpoint",
            "choose another key for the checkpoint",
            cause)
        .remediedBy(MigrationRemedy.CHECKPOINT_KEY);
  }

  ByteString value() {
    try {
      return ByteString.copyFrom(JSON.writeValueAsString(this), StandardCharsets.UTF_8);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a checkpoint has only plain values", e);
    }
  }

  /** This checkpoint as write number {@code count} of {@code run}. */
  CopyCheckpoint by(String run, long count) {
    return new CopyCheckpoint(source, prefix, toPrefix, revision, complete, leases, run, count);
  }

  /**
   * This checkpoint at the source's revision {@code newer}. The destination has all changes up to
   * it if {@code complete} is true, and is getting them otherwise.
   */
  CopyCheckpoint at(long newer, boolean complete, boolean withLeases) {
    return new CopyCheckpoint(
        source, prefix, toPrefix, newer, complete, withLeases, writer, sequence);
  }
}
