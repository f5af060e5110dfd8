package io.lodestone.operator.client;

import com.google.common.base.Splitter;
import io.fabric8.kubernetes.api.model.Condition;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.status.BackupStatus;
import io.lodestone.operator.crd.LodestoneResource;
import io.lodestone.operator.crd.ResourceStatus;
import java.util.List;

/** Reads the conditions of a resource. */
final class Conditions {
  private Conditions() {}

  static boolean isReady(LodestoneResource<?, ?> resource) {
    return resource.condition(ResourceStatus.READY).filter(Conditions::holds).isPresent();
  }

  static String reason(LodestoneResource<?, ?> resource) {
    return resource.condition(ResourceStatus.READY).map(Condition::getReason).orElse("");
  }

  static String message(LodestoneResource<?, ?> resource) {
    return resource
        .condition(ResourceStatus.READY)
        .map(Condition::getMessage)
        .orElse("waiting for the operator");
  }

  /** Returns the false conditions other than Ready. */
  static List<Condition> unmet(LodestoneResource<?, ?> resource) {
    return resource.getStatus().conditions.stream()
        .filter(one -> !holds(one) && !one.getType().equals(ResourceStatus.READY))
        .toList();
  }

  /** Splits a condition's message into the cause and the advice that follows it. */
  static BackupStatus.Remark remark(String message) {
    List<String> parts = Splitter.on("; ").limit(2).splitToList(message);
    return new BackupStatus.Remark(
        parts.get(0),
        parts.size() > 1 ? parts.get(1) : "the operator's log has the details",
        List.of());
  }

  static LodestoneException failure(String message) {
    BackupStatus.Remark remark = remark(message);
    return new LodestoneException(remark.text(), remark.hint());
  }

  private static boolean holds(Condition condition) {
    return condition.getStatus().equals("True");
  }
}
