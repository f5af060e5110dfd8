package io.lodestone.kubernetes.apply;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.kubernetes.backup.KubernetesObject;
import io.lodestone.kubernetes.resource.BuiltInTypes;
import java.util.List;
import java.util.Optional;

/**
 * One object of an {@link ApplyPlan}.
 *
 * @param manifest what to create; empty if the object is unreadable, or is left out on purpose
 * @param statusIsData whether {@code status} is a field like any other, and so in the manifest
 * @param note why it is left out, or what the user must know about it; may be empty
 * @param isImplied whether it is a CRD that is not selected, and is only needed if it is missing
 */
public record ApplyStep(
    KubernetesObject source,
    Optional<ObjectNode> manifest,
    boolean statusIsData,
    String note,
    boolean isImplied) {
  static ApplyStep leftOut(KubernetesObject source, String reason) {
    return new ApplyStep(source, Optional.empty(), false, reason, false);
  }

  /** Whether this is a namespace or CRD that Kubernetes was emptying at the backup's point. */
  boolean isHalfDeleted() {
    return source.isTerminating()
        && List.of(BuiltInTypes.NAMESPACES, BuiltInTypes.DEFINITIONS).contains(source.ref().type());
  }

  /** Whether the object is needed, but cannot be read. */
  public boolean isFailure() {
    return manifest.isEmpty() && note.isEmpty();
  }
}
