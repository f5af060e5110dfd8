package io.lodestone.operator.access;

import io.lodestone.operator.crd.ConditionException;
import io.lodestone.settings.InvalidConfigException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Says whose resources may use the cloud identity of the operator's pod, and how their Jobs get
 * one. Backups run inside the operator, so whoever can create a resource in such a namespace has
 * the operator's rights to buckets and keys. Immutable.
 *
 * @param namespaces empty for none
 * @param jobAccount an existing service account for the Jobs of these namespaces; empty if each Job
 *     gets its own
 * @param jobAccountAnnotations for the accounts that the operator makes in these namespaces
 */
public record WorkloadIdentity(
    Set<String> namespaces,
    Optional<String> jobAccount,
    Map<String, String> jobAccountAnnotations) {
  public static final WorkloadIdentity NONE =
      new WorkloadIdentity(Set.of(), Optional.empty(), Map.of());

  public WorkloadIdentity {
    namespaces = Set.copyOf(namespaces);
    jobAccountAnnotations = Map.copyOf(jobAccountAnnotations);
    if (jobAccount.isPresent() && !jobAccountAnnotations.isEmpty()) {
      throw new InvalidConfigException(
          "Jobs are configured with both an existing service account and annotations for a"
              + " new one",
          "keep one of them");
    }
  }

  /** These settings if they include {@code namespace}, else {@link #NONE}. */
  public WorkloadIdentity in(String namespace) {
    return namespaces.contains(namespace) ? this : NONE;
  }

  /** Fails unless {@code namespace} may use the identity, which it needs for the given reason. */
  void require(String namespace, String reason, String alternative) {
    if (!namespaces.contains(namespace)) {
      throw new ConditionException(
          "WorkloadIdentityNotAllowed",
          reason + ", and the namespace " + namespace + " may not use the operator's identity",
          alternative + ", or add the namespace to the chart's workloadIdentity.namespaces");
    }
  }
}
