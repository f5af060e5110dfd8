package io.lodestone.operator.control;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.lodestone.operator.crd.LodestoneResource;
import io.lodestone.operator.crd.ResourceStatus;
import java.time.Instant;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes an event and a line of the log whenever a condition gets another reason. */
record ConditionEvents(OperatorContext operator) {
  private static final Logger LOG = LoggerFactory.getLogger(ConditionEvents.class);

  /** The reasons of false conditions that are no fault. */
  private static final Set<String> UNDER_WAY =
      Set.of(
          "Starting",
          "Planning",
          "Restoring",
          "Copying",
          "Seeding",
          "UpdatePending",
          "CuttingOver",
          "RollingBack",
          "Finishing",
          "Scaling");

  void announce(LodestoneResource<?, ?> before, LodestoneResource<?, ?> now) {
    for (Condition condition : now.getStatus().conditions) {
      if (before
          .condition(condition.getType())
          .filter(old -> old.getReason().equals(condition.getReason()))
          .isEmpty()) {
        announce(now, condition);
      }
    }
  }

  private void announce(LodestoneResource<?, ?> resource, Condition condition) {
    boolean fine =
        condition.getStatus().equals("True") || UNDER_WAY.contains(condition.getReason());
    (fine ? LOG.atInfo() : LOG.atWarn())
        .addKeyValue("kind", resource.getKind())
        .addKeyValue("resource", resource.key())
        .addKeyValue("reason", condition.getReason())
        .addKeyValue("message", condition.getMessage())
        .log("a condition has changed");
    String now = ResourceStatus.time(Instant.now());
    operator
        .client()
        .resource(
            new EventBuilder()
                .withNewMetadata()
                .withGenerateName(resource.name() + "-")
                .withNamespace(resource.namespace())
                .endMetadata()
                .withNewInvolvedObject()
                .withApiVersion(resource.getApiVersion())
                .withKind(resource.getKind())
                .withNamespace(resource.namespace())
                .withName(resource.name())
                .withUid(resource.getMetadata().getUid())
                .endInvolvedObject()
                .withNewSource("lodestone-operator", operator.identity())
                .withType(fine ? "Normal" : "Warning")
                .withReason(condition.getReason())
                .withMessage(condition.getMessage())
                .withFirstTimestamp(now)
                .withLastTimestamp(now)
                .withCount(1)
                .build())
        .create();
  }
}
