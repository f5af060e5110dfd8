package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.Map;
import java.util.Optional;

/** Both sides of a migration, and the steps that were asked for. */
@JsonClassDescription(
    "Both sides, and the steps that are asked for: cutover, then finish or rollback.")
@ValidationRule(
    value = "self.source != self.destination",
    message = "source and destination must differ")
@ValidationRule(value = "!(self.dryRun && self.cutover)", message = "a dry run has no cutover")
@ValidationRule(value = "!self.finish || self.cutover", message = "finish comes after cutover")
@ValidationRule(
    value = "!(self.finish && self.rollback)",
    message = "finish and rollback exclude each other")
@ValidationRule(value = "!self.merge || self.rollback", message = "merge goes with rollback")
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
            "The EtcdCluster that takes its place. It must run and be empty, and nobody else may"
                + " write to it. Users and roles are moved only with copyUsers.")
        @Required
        @Pattern(LodestoneResource.OBJECT_NAME)
        @ValidationRule(value = "self == oldSelf", message = "cannot be changed")
        String destination,
    @JsonPropertyDescription("Only check whether the move can succeed. Set it to false to begin.")
        @Default("false")
        @ValidationRule(value = "oldSelf || !self", message = "the migration has begun")
        boolean dryRun,
    @JsonPropertyDescription(
            "Once the destination has caught up: stop writes, prove both sides equal, and move the"
                + " clients.")
        @Default("false")
        @ValidationRule(value = "self || !oldSelf", message = "cannot be taken back: set rollback")
        boolean cutover,
    @JsonPropertyDescription(
            "Go back to the source, with all that was written to the destination. Before the"
                + " cutover, give the move up.")
        @Default("false")
        boolean rollback,
    @JsonPropertyDescription(
            "If the source cannot repeat the destination's revisions, roll back key by key.")
        @Default("false")
        boolean merge,
    @JsonPropertyDescription(
            "Stay with the destination, and give up the way back. The source stays fenced.")
        @Default("false")
        boolean finish,
    @JsonPropertyDescription(
            "How writes on the source are stopped: alarm (a CORRUPT alarm), auth (roles lose their"
                + " permissions to write), or none (you have stopped the writers).")
        @Default("alarm")
        @Pattern("^(alarm|auth|none)$")
        @ValidationRule(value = "self == oldSelf", message = "cannot be changed")
        String fence,
    @JsonPropertyDescription(
            "Replace the destination's users, roles and passwords by the source's before the cutover. Its EtcdCluster then needs a login that the source has too.")
        @Default("false")
        boolean copyUsers,
    @JsonPropertyDescription(
            "After the cutover, how long leases are kept for clients on their way. Rollback and"
                + " finish wait for its end.")
        @Default("30s")
        @ValidationRule(value = "self == oldSelf", message = "cannot be changed")
        String leaseGrace,
    @JsonPropertyDescription(
            "The Service that clients use. Cutover and rollback change its selector.")
        @ValidationRule(value = "self == oldSelf", message = "cannot be changed")
        Optional<ClientService> service,
    @JsonPropertyDescription(
            "A Job of yours with suspend: true. The cutover starts it after the Service is changed,"
                + " and waits until it is complete.")
        @Pattern(LodestoneResource.OBJECT_NAME)
        @ValidationRule(value = "self == oldSelf", message = "cannot be changed")
        Optional<String> cutoverJob,
    @JsonPropertyDescription("The same for a rollback.")
        @Pattern(LodestoneResource.OBJECT_NAME)
        @ValidationRule(value = "self == oldSelf", message = "cannot be changed")
        Optional<String> rollbackJob,
    @JsonPropertyDescription(
            "The volume for the journal, with room for the database twice and for changes that"
                + " wait.")
        @Default("{}")
        @ValidationRule(value = "self == oldSelf", message = "cannot be changed")
        StorageSpec storage) {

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
              "A selector moves only new connections. With this, the pods of the side that is left"
                  + " are restarted, so that all clients connect again. Both sides must be"
                  + " StatefulSets with their data in volume claims.")
          @Default("false")
          boolean disconnectClients) {}
}
