package io.lodestone.operator.crd;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import java.time.Instant;
import java.util.Optional;

/** A custom resource of this operator. Its status is never null. */
public abstract class LodestoneResource<S, T extends ResourceStatus> extends CustomResource<S, T>
    implements Namespaced {
  public static final String GROUP = "lodestone.io";
  static final String VERSION = "v1alpha1";
  static final String CATEGORY = "lodestone";

  /** Names of Jobs, Services and StatefulSets are made of the resource's name and a suffix. */
  static final String SHORT_NAME = "self.metadata.name.matches('^[a-z][-a-z0-9]{0,39}$')";

  static final String SHORT_NAME_MESSAGE =
      "the name must begin with a letter, and have up to 40 letters, digits and dashes";

  /** The form of the name of an object that a spec refers to. */
  static final String OBJECT_NAME = "^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$";

  public String name() {
    return getMetadata().getName();
  }

  public String namespace() {
    return getMetadata().getNamespace();
  }

  /** {@code namespace/name}, as logs and metrics show it. */
  public String key() {
    return namespace() + "/" + name();
  }

  public Optional<Condition> condition(String type) {
    return getStatus().conditions.stream().filter(one -> one.getType().equals(type)).findFirst();
  }

  /** Sets a condition. Its transition time changes only with its truth. */
  public void setCondition(String type, Assessment assessment) {
    String truth = assessment.holds() ? "True" : "False";
    Optional<Condition> before = condition(type);
    Condition condition = before.orElseGet(Condition::new);
    if (before.isEmpty()) {
      condition.setType(type);
      getStatus().conditions.add(condition);
    }
    if (!truth.equals(condition.getStatus())) {
      condition.setLastTransitionTime(ResourceStatus.time(Instant.now()));
    }
    condition.setStatus(truth);
    condition.setReason(assessment.reason());
    condition.setMessage(assessment.message());
    condition.setObservedGeneration(getMetadata().getGeneration());
  }

  public void removeCondition(String type) {
    getStatus().conditions.removeIf(one -> one.getType().equals(type));
  }

  public void setReady(Assessment assessment) {
    setCondition(ResourceStatus.READY, assessment);
  }
}
