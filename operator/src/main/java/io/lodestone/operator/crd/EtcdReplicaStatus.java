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
}
