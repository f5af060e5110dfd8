package io.lodestone.operator.restore;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the worker of a restore reports. Confined to one thread.
 *
 * <p>It is also all that a worker remembers of the pods before it.
 */
final class RestoreProgress {
  static final String VOLUME_NOT_EMPTY = "VolumeNotEmpty";
  static final String VOLUME_NOT_ACCESSIBLE = "VolumeNotAccessible";
  private static final Set<String> VOLUME_REFUSALS =
      Set.of(VOLUME_NOT_EMPTY, VOLUME_NOT_ACCESSIBLE);

  /**
   * Identifies the target once it was found empty. What it holds from then on is this Job's work.
   */
  @JsonProperty Optional<String> claimed = Optional.empty();

  @JsonProperty int percent;
  @JsonProperty Optional<Long> revision = Optional.empty();
  @JsonProperty Optional<EtcdRestoreStatus.ExpectedHash> hash = Optional.empty();
  @JsonProperty Optional<EtcdRestoreStatus.KeyCounts> keys = Optional.empty();
  @JsonProperty Optional<EtcdRestoreStatus.KeyNames> keyNames = Optional.empty();

  @JsonProperty Optional<HolderReport> holders = Optional.empty();

  /** The point of the keys, if it is earlier than the task's. */
  @JsonProperty Optional<EtcdRestoreStatus.RestorePoint> keysPoint = Optional.empty();

  /** The size of a member's database, once the point has been read. */
  @JsonProperty Optional<Long> databaseBytes = Optional.empty();

  /** What the restore has left undone, each with its hint. */
  @JsonProperty List<String> shortfalls = List.of();

  /** Whether the restored data are in the volume, beside the old data that they will replace. */
  @JsonProperty boolean staged;

  /** The revision of those old data, if it is above the point's. */
  @JsonProperty Optional<Long> oldRevision = Optional.empty();

  /** Where the old data go, relative to the data directory. */
  @JsonProperty Optional<String> oldData = Optional.empty();

  /** Why the last attempt has failed, until the next one makes progress. */
  @JsonProperty Optional<Assessment> failure = Optional.empty();

  /** Whether no further attempt can succeed. */
  @JsonProperty boolean hopeless;

  @JsonProperty boolean complete;

  /** Whether the worker waits for another claim. */
  boolean refusesVolume() {
    return failure.filter(cause -> VOLUME_REFUSALS.contains(cause.reason())).isPresent();
  }
}
