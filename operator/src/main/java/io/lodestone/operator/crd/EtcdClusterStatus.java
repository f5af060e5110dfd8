package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import java.util.Optional;

/** What the members of a cluster have last answered. */
@JsonClassDescription("What the members have last answered.")
public final class EtcdClusterStatus extends RenewedStatus {
  @JsonPropertyDescription("The cluster's id, in hexadecimal digits.")
  public Optional<String> clusterId = Optional.empty();

  @JsonPropertyDescription("How many members answer, of how many: 2/3.")
  public Optional<String> readyMembers = Optional.empty();

  @JsonPropertyDescription("The name of the leader.")
  public Optional<String> leader = Optional.empty();

  @JsonPropertyDescription("The versions of the members that answer.")
  public Optional<String> version = Optional.empty();

  @JsonPropertyDescription("The newest revision.")
  public Optional<Long> revision = Optional.empty();

  @JsonPropertyDescription("The size of the largest member's database.")
  public Optional<Long> sizeBytes = Optional.empty();

  @JsonPropertyDescription("All members, as the cluster lists them.")
  public List<MemberEntry> members = List.of();

  @JsonPropertyDescription("The alarms that are raised: NOSPACE, CORRUPT.")
  public List<String> alarms = List.of();

  @JsonPropertyDescription("The result of the last inspection.")
  public Optional<LastInspection> lastInspection = Optional.empty();

  /** One member. */
  public record MemberEntry(
      @JsonPropertyDescription("Its name; empty if it has never started.") String name,
      @JsonPropertyDescription("Its id, in hexadecimal digits.") String id,
      @JsonPropertyDescription("Whether it has no vote.") boolean learner,
      @JsonPropertyDescription("Whether it answers at one of the endpoints.") boolean ready) {}

  /** One run of the inspections. */
  public record LastInspection(
      @JsonPropertyDescription("When it ended.") String time,
      @JsonPropertyDescription("What does not work, each with what to do.") List<String> problems,
      @JsonPropertyDescription("What will not work for ever, each with what to do.")
          List<String> warnings) {}
}
