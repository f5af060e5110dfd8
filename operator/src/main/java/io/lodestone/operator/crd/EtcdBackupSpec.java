package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.Optional;

/** A cluster's section of the agent's settings, with the same words in camel case. */
@JsonClassDescription(
    "The words and values are those of a cluster's section in agent.yaml, in camel case.")
@ValidationRule(
    value = "!has(self.schedules.expire) || has(self.keep) == (self.schedules.expire != 'never')",
    message = "keep and schedules.expire only work together")
@ValidationRule(
    value = "has(self.copyTo) == (has(self.schedules.copy) && self.schedules.copy != 'never')",
    message = "copyTo and schedules.copy only work together")
@ValidationRule(
    value = "!has(self.copyTo) || !has(self.copyTo.keysetSecret)",
    message = "copyTo needs no keysetSecret: contents are copied as they are")
public record EtcdBackupSpec(
    @JsonPropertyDescription("The EtcdCluster to back up.")
        @Required
        @Pattern(LodestoneResource.OBJECT_NAME)
        String cluster,
    @JsonPropertyDescription("Where the backup is kept.") @Required RepositorySpec repository,
    @JsonPropertyDescription("Back up only the keys that begin with this.") @Size(min = 1)
        Optional<String> prefix,
    @JsonPropertyDescription("How long changes may wait before they are stored. Default: 1s.")
        Optional<String> flushInterval,
    @JsonPropertyDescription("How much may wait before it is stored. Default: 8 MiB.")
        Optional<String> flushSize,
    @JsonPropertyDescription("How often the log records that nothing has changed. Default: 10s.")
        Optional<String> idleInterval,
    @JsonPropertyDescription(
            "How often the cluster is asked for its hash, for drills to compare with; or never."
                + " Default: 1h.")
        Optional<String> hashInterval,
    @JsonPropertyDescription(
            "The most that a member may hold to be asked for its hash. Default: 256 MiB.")
        Optional<String> hashMaxSize,
    @JsonPropertyDescription(
            "The members' --quota-backend-bytes, for schedules.inspect. Default: 2 GiB.")
        Optional<String> quotaBytes,
    @JsonPropertyDescription(
            "The most that is written to the repository each second, for example 10 MiB.")
        Optional<String> uploadRate,
    @JsonPropertyDescription("The level of zstd. Default: 1.") @Min(1) @Max(19)
        Optional<Integer> compressionLevel,
    @JsonPropertyDescription(
            "How many parts of a base are uploaded at a time; each takes 8 MiB. Default: 1.")
        @Min(1)
        @Max(16)
        Optional<Integer> parallelUploads,
    @JsonPropertyDescription("A second repository, which schedules.copy brings up to date.")
        Optional<RepositorySpec> copyTo,
    @JsonPropertyDescription(
            "What is kept, for example: any point for 48 h, daily for 30 d. The rest is deleted at"
                + " 04:00, or as schedules.expire says. Without it, everything is kept.")
        Optional<String> keep,
    @JsonPropertyDescription(
            "Compact, defragment and disarm the cluster when a member has reached this share of its"
                + " quota, as in 80%. Each member serves nothing for a while.")
        Optional<String> reclaimAbove,
    @JsonPropertyDescription(
            "Whether each new base is compared with the backup before it. Default: true.")
        Optional<Boolean> compareSnapshots,
    @JsonPropertyDescription(
            "With never, the revision before a mass deletion is not marked. By default it is kept for"
                + " seven days, and the operator's log names it.")
        @Pattern("^never$")
        Optional<String> massDeletions,
    @JsonPropertyDescription("The zone of the schedules. Default: UTC.") Optional<String> timeZone,
    @JsonPropertyDescription(
            "When tasks run: 'daily at 02:30', 'every 6h', a cron expression, or never.")
        @Default("{}")
        TaskSchedules schedules) {

  /** The schedule of each task. */
  public record TaskSchedules(
      @JsonPropertyDescription("Take a new base from the cluster.") @Default("0 30 2 * * ?")
          String base,
      @JsonPropertyDescription("Merge the log's entries as they age.") @Default("0 0/10 * * * ?")
          String compact,
      @JsonPropertyDescription("Make a new base out of the log, without asking the cluster.")
          Optional<String> synthesize,
      @JsonPropertyDescription("Delete what keep does not promise.") Optional<String> expire,
      @JsonPropertyDescription("Read and check every object again.") Optional<String> verify,
      @JsonPropertyDescription(
              "Restore the newest point as a test, and compare it with the cluster's hash. The"
                  + " operator needs room for the database twice.")
          Optional<String> drill,
      @JsonPropertyDescription("Bring copyTo up to date.") Optional<String> copy,
      @JsonPropertyDescription(
              "Defragment the members one by one. A member serves nothing meanwhile.")
          Optional<String> defragment,
      @JsonPropertyDescription(
              "Inspect health, alarms and consistency, for metrics and for a history in the"
                  + " repository. A member of etcd answers no writes while it is compared.")
          Optional<String> inspect) {}
}
