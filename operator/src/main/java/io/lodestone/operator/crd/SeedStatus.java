package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** How far the volumes of a migration's destination are. Each step is stored before it is taken. */
@NullMarked
public final class SeedStatus {
  @JsonPropertyDescription(
      "Stopping, Writing, Swapping, Starting, Completed. Cancelling starts the members on their old data, and leads to Failed.")
  public SeedPhase phase = SeedPhase.STOPPING;

  @JsonPropertyDescription("The number of pods that the StatefulSet had, and gets again.")
  public int members;

  @JsonPropertyDescription(
      "The StatefulSet's generation. Another one shows that something else has changed it.")
  public long generation;

  @JsonPropertyDescription(
      "Counts the attempts to write equal volumes. A compaction of the source can spoil one.")
  public int round;

  @JsonPropertyDescription("The source's revision that the volumes get.")
  public long revision;

  @JsonPropertyDescription("The Raft index at which members with authentication start.")
  public long raftIndex;

  @JsonPropertyDescription("Why the seed was given up.")
  public Optional<String> failure = Optional.empty();

  /** The steps of a seed. */
  public enum SeedPhase {
    @JsonProperty("Stopping")
    STOPPING,
    @JsonProperty("Writing")
    WRITING,
    @JsonProperty("Swapping")
    SWAPPING,
    @JsonProperty("Starting")
    STARTING,
    @JsonProperty("Completed")
    COMPLETED,
    @JsonProperty("Cancelling")
    CANCELLING,
    @JsonProperty("Failed")
    FAILED;

    /** Whether every volume has the seed in place. */
    public boolean isInstalled() {
      return this == STARTING || this == COMPLETED;
    }

    /** Whether the operator has nothing more to do to the StatefulSet. */
    public boolean isOver() {
      return this == COMPLETED || this == FAILED;
    }
  }
}
