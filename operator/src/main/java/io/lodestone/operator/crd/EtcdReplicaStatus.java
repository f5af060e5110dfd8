package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.kubernetes.model.annotation.StatusReplicas;
import java.util.Optional;

/** How far the copies are behind. */
@JsonClassDescription("How far the copies are behind.")
public final class EtcdReplicaStatus extends RenewedStatus {
  @JsonPropertyDescription("The address for clients.")
  public Optional<String> endpoint = Optional.empty();

  @JsonPropertyDescription("How many copies answer.")
  @StatusReplicas
  public int readyReplicas;

  @JsonPropertyDescription("How many revisions the slowest of them is behind.")
  public Optional<Long> lagRevisions = Optional.empty();

  @JsonPropertyDescription(
      "When the copies were last found equal to the cluster; the oldest of their comparisons.")
  public Optional<EtcdBackupStatus.Point> lastComparison = Optional.empty();

  @JsonPropertyDescription("The state that the slowest standby serves.")
  public Optional<EtcdBackupStatus.Point> served = Optional.empty();

  @JsonPropertyDescription("Whether that standby is paused.")
  public Optional<Boolean> paused = Optional.empty();

  @JsonPropertyDescription("What a promotion would keep now. Later writes would be lost.")
  public Optional<EtcdBackupStatus.Point> promotionPoint = Optional.empty();

  @JsonPropertyDescription("The revision that rollForwardTo has led to.")
  public Optional<RolledForward> rolledForward = Optional.empty();

  @JsonPropertyDescription("Whether the copy has become a store.")
  public boolean promoted;

  @JsonPropertyDescription("The last revision that it took from the cluster.")
  public Optional<Long> promotedAtRevision = Optional.empty();

  /** A point of the spec, and the revision that it has meant. */
  public record RolledForward(
      @JsonPropertyDescription("The point in the spec.") String to,
      @JsonPropertyDescription("The revision.") long revision) {}
}
