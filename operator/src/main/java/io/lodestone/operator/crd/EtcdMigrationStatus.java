package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** How far a migration is. */
@JsonClassDescription(
    "The migration's progress. It is Ready whenever it has done everything that the"
        + " spec requests. The condition SwitchIsSafe warns of anything that could leave"
        + " the clients without a cluster after the cutover.")
public final class EtcdMigrationStatus extends RenewedStatus {
  @JsonPropertyDescription("What the migration last reported.")
  public Optional<MoveProgress> progress = Optional.empty();

  @JsonPropertyDescription("Whether it is over: finished, rolled back or aborted.")
  public boolean ended;

  @JsonPropertyDescription("The results of the preflight checks, with a time estimate.")
  public List<String> plan = List.of();

  @JsonPropertyDescription("The Service's original selector, which a rollback restores.")
  public Map<String, String> sourceSelector = Map.of();

  @JsonPropertyDescription(
      "Present if the destination's volumes are written, because the source has too many revisions to replay.")
  public Optional<SeedStatus> seed = Optional.empty();

  /** The facts of {@code migrate status}. */
  public record MoveProgress(
      @JsonPropertyDescription(
              "The phase as shown by 'lodestone migrate status', or the outcome: DONE,"
                  + " ABORTED, ROLLED_BACK.")
          String phase,
      @JsonPropertyDescription("Whether the source is fenced against writes.") boolean sourceFenced,
      @JsonPropertyDescription("How many revisions the destination is behind.")
          Optional<Long> lagRevisions,
      @JsonPropertyDescription(
              "The time to catch up at the current rates. Absent if the source is faster.")
          Optional<Long> secondsToCatchUp,
      @JsonPropertyDescription("The source's last revision, at which both sides were compared.")
          Optional<Long> finalRevision,
      @JsonPropertyDescription(
              "The time from the fence until the Service was changed and cutoverJob completed."
                  + " Nodes then need a moment to pick up the change.")
          Optional<Long> writersWaitedMillis,
      @JsonPropertyDescription("The same for a rollback.") Optional<Long> rollbackWaitedMillis,
      @JsonPropertyDescription(
              "Who still uses the side that was left: leases with their keys, watchers and requests.")
          Optional<String> remainingClients) {}
}
