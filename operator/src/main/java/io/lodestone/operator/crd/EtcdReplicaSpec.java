package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.model.annotation.SpecReplicas;
import java.util.Optional;

/** The options of {@code lodestone replica}, and how many run. */
@JsonClassDescription("What is copied, and how it is served.")
@ValidationRule(
    value = "!has(self.promote) || self.replicas == 1",
    message = "only a single copy can be promoted")
@ValidationRule(
    value = "has(self.standby) == has(oldSelf.standby)",
    message = "a replica cannot become a standby, or a standby a replica: create another resource")
public record EtcdReplicaSpec(
    @JsonPropertyDescription(
            "The EtcdCluster to follow. A standby takes only its TLS settings and login, and asks its members before a promotion.")
        @Required
        @Pattern(LodestoneResource.OBJECT_NAME)
        String cluster,
    @JsonPropertyDescription("How many copies there are.")
        @Default("1")
        @Min(0)
        @Max(64)
        @SpecReplicas
        int replicas,
    @JsonPropertyDescription(
            "Forward writes to the cluster. Otherwise they are refused, as they always are by a standby.")
        @Default("true")
        boolean forward,
    @JsonPropertyDescription(
            "How often each copy is compared with the cluster by HashKV, for example 1h. A member"
                + " of etcd answers no writes meanwhile. Default: never. A standby proves its backup instead, by default every 6h.")
        Optional<String> verifyInterval,
    @JsonPropertyDescription(
            "A Secret with tls.crt and tls.key for NAME-replica.NAMESPACE.svc, from the cluster's"
                + " authority. Needed if the cluster speaks TLS. If the cluster is reached with a"
                + " client certificate, the copies ask for one too.")
        @Pattern(LodestoneResource.OBJECT_NAME)
        Optional<String> tlsSecret,
    @JsonPropertyDescription("The volume of each copy, with room for the database twice.")
        @Default("{}")
        @ValidationRule(
            value = "self == oldSelf",
            message = "cannot be changed: enlarge the claims themselves")
        StorageSpec storage,
    @JsonPropertyDescription("Follow the cluster's backup instead of the cluster.")
        Optional<StandbySpec> standby,
    @JsonPropertyDescription(
            "Make the copy a store that takes writes, unless the cluster has a quorum. This cannot be undone. Its claim is then kept when the resource is deleted.")
        Optional<PromoteSpec> promote) {

  /** The options of a replica that needs only a repository. */
  @ValidationRule(
      value = "!(has(self.at) && (has(self.delay) || has(self.paused)))",
      message = "at excludes delay and paused")
  @ValidationRule(
      value = "!has(self.rollForwardTo) || !has(self.paused) || self.paused",
      message = "rollForwardTo pauses the standby: remove it, or paused")
  @ValidationRule(
      value = "has(self.repository.credentialsSecret)",
      message = "a standby needs repository.credentialsSecret")
  public record StandbySpec(
      @JsonPropertyDescription("The repository to follow. Read access is enough.") @Required
          RepositorySpec repository,
      @JsonPropertyDescription("Which history of the repository, if it has several.")
          Optional<String> lineage,
      @JsonPropertyDescription("Stay this far behind, for example 1h.") Optional<String> delay,
      @JsonPropertyDescription(
              "Serve one moment, read-only: a revision, a time, or '10 minutes ago', counted from the creation of this resource.")
          Optional<String> at,
      @JsonPropertyDescription(
              "True pauses the copies, false lets them follow. Without it, they stay as they are.")
          Optional<Boolean> paused,
      @JsonPropertyDescription(
              "Go on to this point and pause there: a revision, a time, or 'before the last mass deletion'.")
          Optional<String> rollForwardTo) {}

  /** The options of {@code replica promote}. */
  public record PromoteSpec(
      @JsonPropertyDescription(
              "How many revisions to skip, since clients may have seen some that were lost. With 0, their watches continue.")
          @Default("1000000")
          @Min(0)
          long bumpRevision,
      @JsonPropertyDescription("Do not check the cluster, and go on if the backup cannot be read.")
          @Default("false")
          boolean force) {}
}
