package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** How far a migration is. */
@JsonClassDescription(
    "How far the migration is. It is Ready whenever it has done all that the spec asks for. The"
        + " condition SwitchIsSafe warns of what could leave the clients without a cluster after the"
        + " cutover.")
public final class EtcdMigrationStatus extends RenewedStatus {
  @JsonPropertyDescription("What the migration has last reported.")
  public Optional<MoveProgress> progress = Optional.empty();

  @JsonPropertyDescription("Whether it is over: finished, rolled back or given up.")
  public boolean ended;

  @JsonPropertyDescription(
      "What the checks have found before it began, with an estimate of its time.")
  public List<String> plan = List.of();

  @JsonPropertyDescription("The selector that the Service had, and gets again at a rollback.")
  public Map<String, String> sourceSelector = Map.of();

  /** The facts of {@code migrate status}. */
  public record MoveProgress(
      @JsonPropertyDescription(
              "The phase as 'lodestone migrate status' names it, or how it has ended: DONE,"
                  + " ABORTED, ROLLED_BACK.")
          String phase,
      @JsonPropertyDescription("Whether the source is kept from writes.") boolean sourceFenced,
      @JsonPropertyDescription("How many revisions the destination is behind.")
          Optional<Long> lagRevisions,
      @JsonPropertyDescription(
              "When it will have caught up at the present rates. Absent if the source is faster.")
          Optional<Long> secondsToCatchUp,
      @JsonPropertyDescription("The source's last revision, at which both sides were compared.")
          Optional<Long> finalRevision,
      @JsonPropertyDescription(
              "From the fence until the Service was changed and cutoverJob was complete. The nodes"
                  + " then need a moment to follow the Service.")
          Optional<Long> writersWaitedMillis) {}
}
