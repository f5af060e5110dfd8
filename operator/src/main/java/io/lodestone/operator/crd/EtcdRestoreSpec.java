package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What to restore, and into what. */
@JsonClassDescription(
    "What to restore, and where. Without volumes or keys, the cluster must be"
        + " running and empty: every revision is replayed through its API, without users"
        + " and roles.")
@ValidationRule(
    value =
        "self.cluster == oldSelf.cluster"
            + " && (has(self.backup) ? has(oldSelf.backup) && self.backup == oldSelf.backup : !has(oldSelf.backup))"
            + " && (has(self.repository) ? has(oldSelf.repository) && self.repository == oldSelf.repository : !has(oldSelf.repository))"
            + " && (has(self.lineage) ? has(oldSelf.lineage) && self.lineage == oldSelf.lineage : !has(oldSelf.lineage))"
            + " && (has(self.toRevision) ? has(oldSelf.toRevision) && self.toRevision == oldSelf.toRevision : !has(oldSelf.toRevision))"
            + " && (has(self.toTime) ? has(oldSelf.toTime) && self.toTime == oldSelf.toTime : !has(oldSelf.toTime))"
            + " && (has(self.volumes) ? has(oldSelf.volumes) && self.volumes == oldSelf.volumes : !has(oldSelf.volumes))"
            + " && (has(self.accept) ? has(oldSelf.accept) && self.accept == oldSelf.accept : !has(oldSelf.accept))"
            + " && has(self.keys) == has(oldSelf.keys)"
            + " && (oldSelf.planOnly || !self.planOnly)",
    message = EtcdRestoreSpec.UNCHANGEABLE)
@ValidationRule(
    value = "has(self.backup) != has(self.repository)",
    message = "set exactly one of backup and repository")
@ValidationRule(
    value = "!(has(self.toRevision) && has(self.toTime))",
    message = "toRevision and toTime cannot both be set")
@ValidationRule(
    value = "!(has(self.volumes) && has(self.keys))",
    message = "volumes and keys cannot both be set")
@ValidationRule(
    value = "!self.planOnly || (has(self.volumes) && has(self.volumes.replace))",
    message = "planOnly needs volumes.replace; for keys, set keys.dryRun")
@ValidationRule(
    value = "!has(self.accept) || !(has(self.volumes) || has(self.keys))",
    message = "accept is for a new, running cluster; for volumes, set volumes.accept")
public record EtcdRestoreSpec(
    @JsonPropertyDescription("The EtcdCluster to restore into.")
        @Required
        @Pattern(LodestoneResource.OBJECT_NAME)
        String cluster,
    @JsonPropertyDescription("The EtcdBackup to restore from.")
        @Pattern(LodestoneResource.OBJECT_NAME)
        Optional<String> backup,
    @JsonPropertyDescription("The repository to restore from, if there is no EtcdBackup.")
        Optional<RepositorySpec> repository,
    @JsonPropertyDescription(
            "The lineage to restore from. Needed only if several contain the point; the"
                + " condition then lists them.")
        Optional<String> lineage,
    @JsonPropertyDescription(
            "The state at this revision. If neither this nor toTime is set, the newest.")
        @Min(1)
        Optional<Long> toRevision,
    @JsonPropertyDescription(
            "The state at this time: 2026-11-01T12:00:00Z, or '10 minutes ago', counted from"
                + " the creation of this resource. The default time zone is UTC."
                + " Like --at, it also takes 'before the last deletion', 'before the last mass deletion' and 'before the last loss'.")
        Optional<String> toTime,
    @JsonPropertyDescription(
            "Write the volumes of the cluster's StatefulSet, including users and roles, and"
                + " then start it. Without volumes.replace, it must be scaled to 0, and its claims"
                + " must be deleted or empty.")
        Optional<IntoVolumes> volumes,
    @JsonPropertyDescription("Restore selected keys into the cluster while it is in use.")
        Optional<IntoKeys> keys,
    @JsonPropertyDescription(
            "With volumes.replace: find the point and run all checks, but stop nothing, and wait with the reason Planned. Set it to false to restore that point.")
        @Default("false")
        boolean planOnly,
    @JsonPropertyDescription(
            "Without volumes or keys: harms to go on despite. With lost-authentication, a backup"
                + " that demands a login is restored into a cluster that serves anybody.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<String> accept) {
  static final String UNCHANGEABLE =
      "a restore cannot be changed, except keys.dryRun or planOnly to false: delete it, and create another one";

  /** The program whose data directory is written. */
  public enum DataFormat {
    @JsonProperty("etcd")
    ETCD,
    @JsonProperty("store")
    STORE
  }

  /** When a restore stops the members itself, and puts their data aside. */
  public enum ReplacePolicy {
    @JsonProperty("ifLost")
    IF_LOST,
    @JsonProperty("always")
    ALWAYS
  }

  /** Where the members keep their data. The chart's store needs none of this. */
  public record IntoVolumes(
      @JsonPropertyDescription(
              "How many members to write and start. The chart's store starts with one, and"
                  + " grows from there.")
          @Default("3")
          @Min(1)
          @Max(7)
          int members,
      @JsonPropertyDescription(
              "The program in the pods: stock etcd or lodestone store. The chart's store is"
                  + " detected automatically.")
          @Default("\"etcd\"")
          DataFormat format,
      @JsonPropertyDescription(
              "The members' --data-dir. Default: the pods' value of that flag, or of ETCD_DATA_DIR.")
          @Pattern("^/")
          Optional<String> dataDir,
      @JsonPropertyDescription("The members' --initial-cluster-token. Default: the pods' value.")
          Optional<String> initialClusterToken,
      @JsonPropertyDescription(
              "Continue a million revisions above the backup's last one, and mark everything"
                  + " below as compacted, so that clients that saw later revisions list again."
                  + " With false, the history stays readable.")
          @Default("true")
          boolean bumpRevision,
      @JsonPropertyDescription(
              "The user that owns the files. Default: the members' runAsUser. Needed if their"
                  + " user is set only in their image, unless it is root with its capabilities.")
          @Min(0)
          Optional<Long> runAsUser,
      @JsonPropertyDescription(
              "Stop the members and replace their data; the old data is kept in a folder on"
                  + " each volume. With ifLost, the restore fails if the cluster has a quorum and"
                  + " has reached the point's revision. With always, it proceeds regardless.")
          Optional<ReplacePolicy> replace,
      @JsonPropertyDescription(
              "Leave out all leases, and delete their keys, such as locks and leader keys, in one"
                  + " further revision. Running clients then register and campaign again.")
          @Default("false")
          boolean dropLeasedKeys,
      @JsonPropertyDescription(
              "Give root the password that the pods, or else the EtcdCluster, have now, instead of"
                  + " the one in the backup. For a release that was installed again.")
          @Default("false")
          boolean resetRootPassword,
      @JsonPropertyDescription(
              "Harms to go on despite. With lost-writes, ifLost also replaces a member that is"
                  + " ahead of the backup's newest point. With lost-authentication, a point is"
                  + " restored at which authentication was still off.")
          @JsonInclude(JsonInclude.Include.NON_EMPTY)
          List<String> accept) {
    public IntoVolumes(
        int members,
        DataFormat format,
        Optional<String> dataDir,
        Optional<String> initialClusterToken,
        boolean bumpRevision,
        Optional<Long> runAsUser,
        Optional<ReplacePolicy> replace,
        boolean dropLeasedKeys,
        boolean resetRootPassword) {
      this(
          members,
          format,
          dataDir,
          initialClusterToken,
          bumpRevision,
          runAsUser,
          replace,
          dropLeasedKeys,
          resetRootPassword,
          List.of());
    }

    public IntoVolumes(
        int members,
        DataFormat format,
        Optional<String> dataDir,
        Optional<String> initialClusterToken,
        boolean bumpRevision,
        Optional<Long> runAsUser,
        Optional<ReplacePolicy> replace,
        boolean dropLeasedKeys) {
      this(
          members,
          format,
          dataDir,
          initialClusterToken,
          bumpRevision,
          runAsUser,
          replace,
          dropLeasedKeys,
          false);
    }

    public IntoVolumes(
        int members,
        DataFormat format,
        Optional<String> dataDir,
        Optional<String> initialClusterToken,
        boolean bumpRevision,
        Optional<Long> runAsUser,
        Optional<ReplacePolicy> replace) {
      this(members, format, dataDir, initialClusterToken, bumpRevision, runAsUser, replace, false);
    }
  }

  /** The options of {@code restore keys}. */
  @ValidationRule(
      value = "has(self.names) || has(self.prefixes)",
      message = "set names or prefixes")
  @ValidationRule(
      value =
          "(has(self.names) ? has(oldSelf.names) && self.names == oldSelf.names : !has(oldSelf.names))"
              + " && (has(self.prefixes) ? has(oldSelf.prefixes) && self.prefixes == oldSelf.prefixes : !has(oldSelf.prefixes))"
              + " && (has(self.rename) ? has(oldSelf.rename) && self.rename == oldSelf.rename : !has(oldSelf.rename))"
              + " && self.overwrite == oldSelf.overwrite"
              + " && self.deleteExtra == oldSelf.deleteExtra"
              + " && self.withLeases == oldSelf.withLeases"
              + " && (oldSelf.dryRun || !self.dryRun)",
      message = UNCHANGEABLE)
  public record IntoKeys(
      @JsonPropertyDescription("Single keys; \\xHH is a byte.") @Size(min = 1) List<String> names,
      @JsonPropertyDescription("All keys with these prefixes.") @Size(min = 1)
          List<String> prefixes,
      @JsonPropertyDescription("Maps a prefix in the backup to the prefix to use in the cluster.")
          Map<String, String> rename,
      @JsonPropertyDescription("Also restore keys that have a different value now.")
          @Default("false")
          boolean overwrite,
      @JsonPropertyDescription(
              "Also delete keys under the prefixes that did not exist at that point.")
          @Default("false")
          boolean deleteExtra,
      @JsonPropertyDescription("Also restore keys that had a lease, on new leases.")
          @Default("false")
          boolean withLeases,
      @JsonPropertyDescription(
              "Show in the status what would be done, and change nothing. Set it to false to restore the"
                  + " same point.")
          @Default("false")
          boolean dryRun) {}
}
