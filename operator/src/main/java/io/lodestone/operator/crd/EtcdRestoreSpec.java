package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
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
    "What to restore, and into what. Without volumes and keys, the cluster must run and be empty:"
        + " it gets every revision through its API, but no users and roles.")
@ValidationRule(
    value =
        "self.cluster == oldSelf.cluster"
            + " && (has(self.backup) ? has(oldSelf.backup) && self.backup == oldSelf.backup : !has(oldSelf.backup))"
            + " && (has(self.repository) ? has(oldSelf.repository) && self.repository == oldSelf.repository : !has(oldSelf.repository))"
            + " && (has(self.lineage) ? has(oldSelf.lineage) && self.lineage == oldSelf.lineage : !has(oldSelf.lineage))"
            + " && (has(self.toRevision) ? has(oldSelf.toRevision) && self.toRevision == oldSelf.toRevision : !has(oldSelf.toRevision))"
            + " && (has(self.toTime) ? has(oldSelf.toTime) && self.toTime == oldSelf.toTime : !has(oldSelf.toTime))"
            + " && (has(self.volumes) ? has(oldSelf.volumes) && self.volumes == oldSelf.volumes : !has(oldSelf.volumes))"
            + " && has(self.keys) == has(oldSelf.keys)",
    message = EtcdRestoreSpec.UNCHANGEABLE)
@ValidationRule(
    value = "has(self.backup) != has(self.repository)",
    message = "give one of backup and repository")
@ValidationRule(
    value = "!(has(self.toRevision) && has(self.toTime))",
    message = "toRevision and toTime exclude each other")
@ValidationRule(
    value = "!(has(self.volumes) && has(self.keys))",
    message = "volumes and keys exclude each other")
public record EtcdRestoreSpec(
    @JsonPropertyDescription("The EtcdCluster that is written to.")
        @Required
        @Pattern(LodestoneResource.OBJECT_NAME)
        String cluster,
    @JsonPropertyDescription("The EtcdBackup whose repository is read.")
        @Pattern(LodestoneResource.OBJECT_NAME)
        Optional<String> backup,
    @JsonPropertyDescription("The repository that is read, if there is no EtcdBackup.")
        Optional<RepositorySpec> repository,
    @JsonPropertyDescription(
            "Which history of the repository. Needed only if several have the point; the condition"
                + " then lists them.")
        Optional<String> lineage,
    @JsonPropertyDescription("The state at this revision. Without it and toTime, the newest.")
        @Min(1)
        Optional<Long> toRevision,
    @JsonPropertyDescription(
            "The state at this time: 2026-11-01T12:00:00Z, or '10 minutes ago', counted from the"
                + " creation of this resource. Without a zone, UTC.")
        Optional<String> toTime,
    @JsonPropertyDescription(
            "Write the volumes of the cluster's StatefulSet, with users and roles, and then start"
                + " it. Without volumes.replace, it must be scaled to 0, and its claims be deleted"
                + " or empty.")
        Optional<IntoVolumes> volumes,
    @JsonPropertyDescription("Put selected keys back into the cluster while it is in use.")
        Optional<IntoKeys> keys) {
  static final String UNCHANGEABLE =
      "a restore cannot be changed, except keys.dryRun to false: delete it, and create another one";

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
              "How many members are written and started. The chart's store gets one, and grows from"
                  + " there.")
          @Default("3")
          @Min(1)
          @Max(7)
          int members,
      @JsonPropertyDescription(
              "The program in the pods: stock etcd, or lodestone store. The chart's store is"
                  + " recognized.")
          @Default("\"etcd\"")
          DataFormat format,
      @JsonPropertyDescription(
              "The members' --data-dir. Default: what the pods have as that flag, or as"
                  + " ETCD_DATA_DIR.")
          @Pattern("^/")
          Optional<String> dataDir,
      @JsonPropertyDescription("The members' --initial-cluster-token. Default: what the pods have.")
          Optional<String> initialClusterToken,
      @JsonPropertyDescription(
              "Continue a million revisions above the last one of the backup, and mark all below as"
                  + " compacted. For clients that saw later revisions and live on, such as API"
                  + " servers.")
          @Default("false")
          boolean bumpRevision,
      @JsonPropertyDescription(
              "The user that the files belong to. Default: the members' runAsUser. Needed if only"
                  + " their image names their user, unless that is root with its capabilities.")
          @Min(0)
          Optional<Long> runAsUser,
      @JsonPropertyDescription(
              "Stop the members, and replace their data, which are kept in a folder of each volume."
                  + " With ifLost, the restore fails if the cluster has a quorum and the revision of"
                  + " the point. With always, it goes on.")
          Optional<ReplacePolicy> replace) {}

  /** The options of {@code restore keys}. */
  @ValidationRule(
      value = "has(self.names) || has(self.prefixes)",
      message = "give names or prefixes")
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
      @JsonPropertyDescription("All keys below these.") @Size(min = 1) List<String> prefixes,
      @JsonPropertyDescription(
              "Keys that begin with a name of this map begin with its value in the cluster.")
          Map<String, String> rename,
      @JsonPropertyDescription("Also put back keys that have another value now.") @Default("false")
          boolean overwrite,
      @JsonPropertyDescription(
              "Also delete keys below the prefixes that did not exist at that point.")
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
