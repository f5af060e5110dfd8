package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** What a backup has stored. */
@JsonClassDescription(
    "What the backup has stored, as of observedTime. The condition Accepted says"
        + " whether the current spec is in effect; if not, the backup continues with the"
        + " previous one. TasksSucceeded says whether all scheduled tasks succeeded when"
        + " they last ran. JobsCanStart says whether this namespace has the Secrets that a"
        + " restore Job needs.")
public final class EtcdBackupStatus extends ResourceStatus {
  public static final String TASKS = "TasksSucceeded";
  public static final String RESTORABLE = "Restorable";

  /** The reason of Ready for a delay that the verdict only warns of. */
  public static final String BEHIND = "Behind";

  @JsonPropertyDescription("When the writer last reported, which it does every ten seconds.")
  public Optional<String> observedTime = Optional.empty();

  @JsonPropertyDescription("The operator pod that wrote last.")
  public Optional<String> writer = Optional.empty();

  @JsonPropertyDescription(
      "The lineage being written, as shown by 'lodestone backup list'. A cluster that"
          + " was restored or replaced starts a new one.")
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
      "The number of gaps between the two points: ranges that were compacted before"
          + " they were backed up.")
  public Optional<Integer> gaps = Optional.empty();

  @JsonPropertyDescription("The newest base.")
  public Optional<Point> lastBase = Optional.empty();

  @JsonPropertyDescription("The revision that the last drill restored, and when that drill ran.")
  public Optional<Point> lastProof = Optional.empty();

  @JsonPropertyDescription("The size of this lineage in the repository.")
  public Optional<Long> storedBytes = Optional.empty();

  @JsonPropertyDescription(
      "The verdict's warnings, and this lineage's recent mass deletions and automatic repairs.")
  public List<String> warnings = List.of();

  @JsonPropertyDescription("The last request that the operator has taken up.")
  public Optional<EtcdBackupSpec.Request> lastRequest = Optional.empty();

  /** A revision with a time. */
  public record Point(
      @JsonPropertyDescription("The revision.") long revision,
      @JsonPropertyDescription("The time.") String time) {
    public static Point of(long revision, Instant time) {
      return new Point(revision, ResourceStatus.time(time));
    }
  }
}
