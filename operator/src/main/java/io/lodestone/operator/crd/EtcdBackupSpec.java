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
import java.util.Optional;

/** A cluster's section of the agent's settings, with the same words in camel case. */
@JsonClassDescription(
    "The fields and values match those of a cluster's section in agent.yaml, in" + " camel case.")
@ValidationRule(
    value = "!has(self.schedules.expire) || has(self.keep) == (self.schedules.expire != 'never')",
    message = "keep and schedules.expire must be set together")
@ValidationRule(
    value = "has(self.copyTo) == (has(self.schedules.copy) && self.schedules.copy != 'never')",
    message = "copyTo and schedules.copy must be set together")
@ValidationRule(
    value = "!has(self.copyTo) || !has(self.copyTo.keysetSecret)",
    message = "copyTo needs no keysetSecret: contents are copied as they are")
public record EtcdBackupSpec(
    @JsonPropertyDescription("The EtcdCluster to back up.")
        @Required
        @Pattern(LodestoneResource.OBJECT_NAME)
        String cluster,
    @JsonPropertyDescription("Where the backup is stored.") @Required RepositorySpec repository,
    @JsonPropertyDescription("Back up only the keys with this prefix.") @Size(min = 1)
        Optional<String> prefix,
    @JsonPropertyDescription(
            "How long changes may be buffered before they are stored. Default: 1s.")
        Optional<String> flushInterval,
    @JsonPropertyDescription("How much may be buffered before it is stored. Default: 8 MiB.")
        Optional<String> flushSize,
    @JsonPropertyDescription("How often the log records that nothing has changed. Default: 10s.")
        Optional<String> idleInterval,
    @JsonPropertyDescription(
            "How often to record the cluster's hash, which drills compare against; or never."
                + " Default: 1h.")
        Optional<String> hashInterval,
    @JsonPropertyDescription(
            "Members with more data than this are not asked for their hash. Default: 16 MiB.")
        Optional<String> hashMaxSize,
    @JsonPropertyDescription(
            "The members' --quota-backend-bytes, for schedules.inspect. Default: 2 GiB.")
        Optional<String> quotaBytes,
    @JsonPropertyDescription("The upload limit per second, for example 10 MiB.")
        Optional<String> uploadRate,
    @JsonPropertyDescription("The zstd compression level. Default: 1.") @Min(1) @Max(19)
        Optional<Integer> compressionLevel,
    @JsonPropertyDescription(
            "How many parts of a base are uploaded in parallel; each uses 8 MiB. Default: 1.")
        @Min(1)
        @Max(16)
        Optional<Integer> parallelUploads,
    @JsonPropertyDescription("A second repository, which schedules.copy brings up to date.")
        Optional<RepositorySpec> copyTo,
    @JsonPropertyDescription(
            "The retention policy, for example: any point for 48 h, daily for 30 d. The rest"
                + " is deleted at 04:00, or as set in schedules.expire. Without it, everything is kept.")
        Optional<String> keep,
    @JsonPropertyDescription(
            "Compact, defragment and disarm the cluster when a member reaches this share of"
                + " its quota, such as 80%. Each member pauses for a while.")
        Optional<String> reclaimAbove,
    @JsonPropertyDescription(
            "Whether each new base is compared with the backup before it. Default: true.")
        Optional<Boolean> compareSnapshots,
    @JsonPropertyDescription(
            "Whether keep also thins the lineages from before a restore. Default: false.")
        Optional<Boolean> expirePredecessors,
    @JsonPropertyDescription(
            "By default, the revision before a mass deletion is kept for seven days and"
                + " named in the operator's log. Set this to never to turn that off.")
        @Pattern("^never$")
        Optional<String> massDeletions,
    @JsonPropertyDescription("The upload limit per second for bases alone, for example 5 MiB.")
        Optional<String> baseUploadRate,
    @JsonProperty("notify") @JsonPropertyDescription("Who is told when the backup has a problem.")
        Optional<Notifications> notifications,
    @JsonPropertyDescription("The time zone of the schedules. Default: UTC.")
        Optional<String> timeZone,
    @JsonPropertyDescription(
            "When tasks run: 'daily at 02:30', 'every 6h', a cron expression, or never.")
        @Default("{}")
        TaskSchedules schedules,
    @JsonPropertyDescription(
            "The harms to accept. lost-encryption allows a new repository without a keysetSecret.")
        Optional<List<String>> accept,
    @JsonPropertyDescription("An action that the operator carries out once, now.")
        Optional<Request> request) {

  /** A one-time action. */
  @ValidationRule(
      value = "self.action != 'accept' || has(self.lineage)",
      message = "accept needs the lineage from the status")
  @ValidationRule(
      value = "self.action != 'unmark' || (has(self.lineage) && has(self.revision))",
      message = "unmark needs the lineage and the revision from the status")
  public record Request(
      @JsonPropertyDescription(
              "Take a base, run a drill, verify all objects, accept the findings of a lineage, or unmark a revision, as the commands of 'lodestone backup' do.")
          @Required
          @Pattern("^(base|drill|verify|accept|unmark)$")
          String action,
      @JsonPropertyDescription(
              "The lineage to accept, or that of the revision. Later losses begin another one.")
          Optional<String> lineage,
      @JsonPropertyDescription("The revision to unmark.") Optional<Long> revision,
      @JsonPropertyDescription("Change this number to repeat the action.") @Default("1") long id) {}

  /** The receivers of notifications. Their URLs are secrets. */
  public record Notifications(
      @JsonPropertyDescription(
              "A Secret with a URL under one or more of the keys webhook, slack and ping.")
          @Required
          @Pattern(LodestoneResource.OBJECT_NAME)
          String secret,
      @JsonPropertyDescription(
              "How long the backup may be behind before that is reported. Default: 5m.")
          Optional<String> after,
      @JsonPropertyDescription("How often ping is requested while all is well. Default: 1m.")
          Optional<String> pingInterval) {}

  /** The schedule of each task. */
  public record TaskSchedules(
      @JsonPropertyDescription("Take a new base from the cluster.") @Default("0 30 2 * * ?")
          String base,
      @JsonPropertyDescription("Merge older log entries into larger ones.")
          @Default("0 0/10 * * * ?")
          String compact,
      @JsonPropertyDescription("Build a new base from the log, without contacting the cluster.")
          Optional<String> synthesize,
      @JsonPropertyDescription("Delete whatever keep does not retain.") Optional<String> expire,
      @JsonPropertyDescription("Read and check every object again. Default: sundays at 06:00.")
          Optional<String> verify,
      @JsonPropertyDescription(
              "Test-restore the newest point, and compare it with the cluster's hash. The"
                  + " operator needs disk space for two copies of the database. Default: daily at 05:00.")
          Optional<String> drill,
      @JsonPropertyDescription("Bring copyTo up to date.") Optional<String> copy,
      @JsonPropertyDescription(
              "Defragment the members one by one. Each member serves no requests meanwhile.")
          Optional<String> defragment,
      @JsonPropertyDescription(
              "Inspect health, alarms and consistency, for metrics and for a history in the"
                  + " repository. An etcd member blocks writes while it is compared.")
          Optional<String> inspect) {}
}
