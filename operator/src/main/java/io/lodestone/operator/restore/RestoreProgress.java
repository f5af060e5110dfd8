package io.lodestone.operator.restore;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import java.util.Optional;

/**
 * What the worker of a restore reports. Confined to one thread.
 *
 * <p>It is also all that a worker remembers of the pods before it.
 */
final class RestoreProgress {
  /**
   * Identifies the target once it was found empty. What it holds from then on is this Job's work.
   */
  @JsonProperty Optional<String> claimed = Optional.empty();

  @JsonProperty int percent;
  @JsonProperty Optional<Long> revision = Optional.empty();
  @JsonProperty Optional<EtcdRestoreStatus.ExpectedHash> hash = Optional.empty();
  @JsonProperty Optional<EtcdRestoreStatus.KeyCounts> keys = Optional.empty();

  /** Why the last attempt has failed, until the next one makes progress. */
  @JsonProperty Optional<Assessment> failure = Optional.empty();

  @JsonProperty boolean complete;
}
