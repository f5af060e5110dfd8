package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.time.Instant;
import java.util.Optional;

/** What a backup has stored. */
@JsonClassDescription(
    "What the backup has stored, as of observedTime. The condition Accepted says whether the"
        + " present spec is in effect; if it is not, the backup goes on as before. TasksSucceeded"
        + " says whether all scheduled tasks succeeded when they last ran. JobsCanStart says"
        + " whether this namespace has the Secrets that the Job of a restore needs to start.")
public final class EtcdBackupStatus extends ResourceStatus {
  @JsonPropertyDescription("When the writer last reported, which it does every ten seconds.")
  public Optional<String> observedTime = Optional.empty();

  @JsonPropertyDescription("The pod of the operator that has written last.")
  public Optional<String> writer = Optional.empty();

  @JsonPropertyDescription(
      "The history that is written, as 'lodestone backup list' names it. A cluster that was"
          + " restored or replaced begins a new one.")
  public Optional<String> lineage = Optional.empty();

  @JsonPropertyDescription("The last revision in the repository.")
  public Optional<Long> durableRevision = Optional.empty();

  @JsonPropertyDescription("When that revision was last known to be the cluster's newest.")
  public Optional<String> durableTime = Optional.empty();

  @JsonPropertyDescription("The seconds of writes that would be lost if the cluster vanished.")
  public Optional<Double> secondsBehind = Optional.empty();

  @JsonPropertyDescription("The oldest point of this lineage that can be restored.")
  public Optional<Point> restorableFrom = Optional.empty();

  @JsonPropertyDescription("The newest point that can be restored.")
  public Optional<Point> restorableTo = Optional.empty();

  @JsonPropertyDescription(
      "How many stretches between the two were compacted before they were read.")
  public Optional<Integer> gaps = Optional.empty();

  @JsonPropertyDescription("The newest base.")
  public Optional<Point> lastBase = Optional.empty();

  @JsonPropertyDescription(
      "The revision that the last drill has restored, and the time of that drill.")
  public Optional<Point> lastProof = Optional.empty();

  /** A revision with a time. */
  public record Point(
      @JsonPropertyDescription("The revision.") long revision,
      @JsonPropertyDescription("The time.") String time) {
    public static Point of(long revision, Instant time) {
      return new Point(revision, ResourceStatus.time(time));
    }
  }
}
