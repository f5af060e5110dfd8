package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import java.util.Optional;

/** How far a restore is. */
@JsonClassDescription("The restore's progress. It is Ready once it is complete.")
public final class EtcdRestoreStatus extends ResourceStatus {
  /** The reason with which a restore waits until planOnly is unset. */
  public static final String PLANNED = "Planned";

  /** The reason of a restore that has refused to drop a member's later writes. */
  public static final String MEMBER_IS_AHEAD = "MemberIsAhead";

  /** The condition that is false while the backup's own cluster still runs elsewhere. */
  public static final String ORIGINAL_IS_GONE = "OriginalIsGone";

  /** The reason of a restore that has refused a point at which authentication was still off. */
  public static final String AUTHENTICATION_IS_LOST = "AuthenticationIsLost";

  /** The reason of a restore that has run to its end, and has left something undone or unproved. */
  public static final String INCOMPLETE = "Incomplete";

  /** The condition that is false if members serve data of their own, though none of the point. */
  public static final String MEMBERS_ARE_EMPTY = "MembersAreEmpty";

  @JsonPropertyDescription(
      "Pending until the point is found and the target can be written, then Restoring;"
          + " Starting while members start on restored volumes; Completed. Failed if the"
          + " point lacks the selected keys, if the cluster is not lost, if something else starts the"
          + " members that the restore has stopped, or if they start with other data.")
  public RestorePhase phase = RestorePhase.PENDING;

  @JsonPropertyDescription(
      "The point being restored. It is chosen once, before anything is written.")
  public Optional<RestorePoint> point = Optional.empty();

  @JsonPropertyDescription(
      "Whether the restore is keeping the members stopped until their volumes are written.")
  public Optional<Boolean> stopsMembers = Optional.empty();

  @JsonPropertyDescription(
      "The number of pods that the restore has last given the StatefulSet. It does not set it"
          + " again if something else changes it.")
  public Optional<Integer> scaledTo = Optional.empty();

  @JsonPropertyDescription(
      "The generation of the stopped StatefulSet when every volume had the restored data ready."
          + " No old data is moved before this is set, or after the generation has changed.")
  public Optional<Long> swapGeneration = Optional.empty();

  @JsonPropertyDescription("Where the replaced data is, relative to each data directory.")
  public Optional<String> oldData = Optional.empty();

  @JsonPropertyDescription("How much is done.")
  public int percent;

  @JsonPropertyDescription("The revision that the target has reached.")
  public Optional<Long> reachedRevision = Optional.empty();

  @JsonPropertyDescription("The HashKV of the backup's data, for a restore into volumes.")
  public Optional<ExpectedHash> hashKv = Optional.empty();

  @JsonPropertyDescription(
      "Whether every member returned the HashKV of the backup's data. Absent for keys,"
          + " and if the members compacted before they were asked.")
  public Optional<Boolean> hashKvEqual = Optional.empty();

  @JsonPropertyDescription("The leased keys whose holder changed after the point.")
  public Optional<ChangedHolders> changedLeaseHolders = Optional.empty();

  @JsonPropertyDescription("What was done with the selected keys.")
  public Optional<KeyCounts> keys = Optional.empty();

  @JsonPropertyDescription("Lists up to " + KeyNames.MAX + " keys for each result.")
  public Optional<KeyNames> keyNames = Optional.empty();

  @JsonPropertyDescription("Whether point, keys and keyNames only show what would be done.")
  public Optional<Boolean> dryRun = Optional.empty();

  /** The steps of a restore, in their order. */
  public enum RestorePhase {
    @JsonProperty("Pending")
    PENDING,
    @JsonProperty("Restoring")
    RESTORING,
    @JsonProperty("Starting")
    STARTING,
    @JsonProperty("Completed")
    COMPLETED,
    @JsonProperty("Failed")
    FAILED;

    public boolean isOver() {
      return this == COMPLETED || this == FAILED;
    }
  }

  /** A point of a repository that stays the same while the backup grows. */
  public record RestorePoint(
      @JsonPropertyDescription("The lineage that contains the point.") String lineage,
      @JsonPropertyDescription("Its revision.") long revision,
      @JsonPropertyDescription("How many later revisions that lineage had.") long leftOutRevisions,
      @JsonPropertyDescription("How many revisions the new cluster skips.")
          Optional<Long> bumpRevisions,
      @JsonPropertyDescription("A time at which the cluster had that state.") Optional<String> time,
      @JsonPropertyDescription("True if all leases end except those of Kubernetes.")
          Optional<Boolean> endAllLeases) {}

  /** What members must answer to HashKV. */
  public record ExpectedHash(
      @JsonPropertyDescription("The revision that is hashed.") long revision,
      @JsonPropertyDescription("The compact revision; -1 if there is none.") long compactRevision,
      @JsonPropertyDescription(
              "The hash. There are two if releases before 3.4.34 and 3.5.16 hash differently.")
          List<Long> hashes) {}

  /** The keys about which clients that kept running disagree with the restored cluster. */
  public record ChangedHolders(
      @JsonPropertyDescription("How many keys changed their holder.") long count,
      @JsonPropertyDescription(
              "Lists up to "
                  + KeyNames.MAX
                  + " of them, each with what happened to it: taken over, acquired or released.")
          List<ChangedHolder> keys) {}

  /** One leased key, and what happened to it after the point. */
  public record ChangedHolder(String key, String afterThePoint) {}

  /** The result of a restore of keys. */
  public record KeyCounts(
      @JsonPropertyDescription("Keys that already matched the backup.") long same,
      @JsonPropertyDescription("Keys that were missing.") long created,
      @JsonPropertyDescription("Keys that were set back to their old value.") long overwritten,
      @JsonPropertyDescription("Keys that are not in the backup.") long deleted,
      @JsonPropertyDescription("Keys that keep their different value.") long keptNewer,
      @JsonPropertyDescription("Keys that were skipped because they had a lease.")
          long leftOutForLease,
      @JsonPropertyDescription("Keys that were skipped because they changed during the restore.")
          long changedMeanwhile,
      @JsonPropertyDescription("All keys that were selected in the backup.") long selected,
      @JsonPropertyDescription("Keys that are not in the backup, and were kept.") long keptExtra,
      @JsonPropertyDescription("The new leases for restored keys.") long leases) {}

  /** Some of the keys that differed from the backup, by what was to be done with them. */
  public record KeyNames(
      @JsonPropertyDescription("Keys that were missing.") List<String> created,
      @JsonPropertyDescription("Keys that were set back to their old value.")
          List<String> overwritten,
      @JsonPropertyDescription("Keys that are not in the backup.") List<String> deleted,
      @JsonPropertyDescription("Keys that keep their different value.") List<String> keptNewer,
      @JsonPropertyDescription("Keys that were skipped because they had a lease.")
          List<String> leftOutForLease) {
    /** The most keys in each list. */
    public static final int MAX = 20;
  }
}
