package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Both sides of a migration, and the steps that were asked for. */
@JsonClassDescription("Both clusters, and the requested steps: cutover, then finish or rollback.")
@ValidationRule(
    value = "self.source != self.destination",
    message = "source and destination must differ")
@ValidationRule(value = "!(self.dryRun && self.cutover)", message = "a dry run has no cutover")
@ValidationRule(value = "!self.finish || self.cutover", message = "finish comes after cutover")
@ValidationRule(
    value = "!(self.finish && self.rollback)",
    message = "finish and rollback cannot both be set")
@ValidationRule(value = "!self.merge || self.rollback", message = "merge requires rollback")
@ValidationRule(
    value =
        "has(self.service) == has(oldSelf.service) && has(self.cutoverJob) =="
            + " has(oldSelf.cutoverJob) && has(self.rollbackJob) == has(oldSelf.rollbackJob)",
    message = "service, cutoverJob and rollbackJob cannot be added or removed")
public record EtcdMigrationSpec(
    @JsonPropertyDescription("The EtcdCluster that is in use.")
        @Required
        @Pattern(LodestoneResource.OBJECT_NAME)
        @ValidationRule(value = "self == oldSelf", message = "cannot be changed")
        String source,
    @JsonPropertyDescription(
            "The EtcdCluster that replaces it. It must be running and empty, and no other"
                + " client may write to it. Users and roles are migrated with copyUsers, or if it has none and would serve strangers."
                + " If the source has too many revisions to replay, its StatefulSet is stopped once, and its volumes are written.")
        @Required
        @Pattern(LodestoneResource.OBJECT_NAME)
        @ValidationRule(value = "self == oldSelf", message = "cannot be changed")
        String destination,
    @JsonPropertyDescription(
            "Only check whether the migration can succeed. Set it to false to start.")
        @Default("false")
        @ValidationRule(value = "oldSelf || !self", message = "the migration has begun")
        boolean dryRun,
    @JsonPropertyDescription(
            "Once the destination has caught up: stop writes, verify that both sides are"
                + " equal, and switch the clients.")
        @Default("false")
        @ValidationRule(value = "self || !oldSelf", message = "cannot be unset: set rollback")
        boolean cutover,
    @JsonPropertyDescription(
            "Go back to the source, keeping everything written to the destination. Before"
                + " the cutover, abort the migration.")
        @Default("false")
        boolean rollback,
    @JsonPropertyDescription(
            "If the source cannot replay the destination's revisions, roll back key by key.")
        @Default("false")
        boolean merge,
    @JsonPropertyDescription(
            "Stay on the destination, and end the option to roll back. The source stays fenced.")
        @Default("false")
        boolean finish,
    @JsonPropertyDescription(
            "How writes on the source are stopped: alarm (a CORRUPT alarm), auth (roles lose"
                + " their write permissions), or none (you stop the writers yourself).")
        @Default("alarm")
        @Pattern("^(alarm|auth|none)$")
        @ValidationRule(value = "self == oldSelf", message = "cannot be changed")
        String fence,
    @JsonPropertyDescription(
            "Replace the destination's users, roles and passwords with the source's before"
                + " the cutover. The user of its EtcdCluster's login must also exist on the source, and keeps its password.")
        @Default("false")
        boolean copyUsers,
    @JsonPropertyDescription(
            "How long after the cutover leases are kept alive for clients that are still"
                + " switching. Rollback and finish wait until this has passed.")
        @Default("30s")
        @ValidationRule(value = "self == oldSelf", message = "cannot be changed")
        String leaseGrace,
    @JsonPropertyDescription(
            "The Service that clients use. Cutover and rollback change its selector.")
        @ValidationRule(value = "self == oldSelf", message = "cannot be changed")
        Optional<ClientService> service,
    @JsonPropertyDescription(
            "Your own Job with suspend: true. The cutover starts it after changing the"
                + " Service, and waits for it to complete.")
        @Pattern(LodestoneResource.OBJECT_NAME)
        @ValidationRule(value = "self == oldSelf", message = "cannot be changed")
        Optional<String> cutoverJob,
    @JsonPropertyDescription("The same for a rollback.")
        @Pattern(LodestoneResource.OBJECT_NAME)
        @ValidationRule(value = "self == oldSelf", message = "cannot be changed")
        Optional<String> rollbackJob,
    @JsonPropertyDescription(
            "The volume for the journal, with room for two copies of the database and for"
                + " buffered changes.")
        @Default("{}")
        @ValidationRule(value = "self == oldSelf", message = "cannot be changed")
        StorageSpec storage,
    @JsonPropertyDescription(
            "Harms to go on despite: lost-authentication, two-lock-holders, clients-left-behind or v2-keys-left-behind.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<String> accept) {
  public EtcdMigrationSpec {
    accept = List.copyOf(Objects.requireNonNullElse(accept, List.of()));
  }

  /** A Service whose selector moves the clients. */
  public record ClientService(
      @JsonPropertyDescription("The Service's name.")
          @Required
          @Pattern(LodestoneResource.OBJECT_NAME)
          String name,
      @JsonPropertyDescription(
              "The labels of the destination's pods. Default: the selector of its StatefulSet.")
          Map<String, String> selector,
      @JsonPropertyDescription(
              "A new selector affects only new connections. This restarts the pods of the side"
                  + " being left, so that all clients reconnect. Both sides must be StatefulSets"
                  + " with their data in volume claims.")
          @Default("false")
          boolean disconnectClients) {}
}
