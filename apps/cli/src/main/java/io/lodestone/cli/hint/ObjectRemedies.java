package io.lodestone.cli.hint;

import io.lodestone.kubernetes.remedy.ObjectRemedy;
import org.jspecify.annotations.NullMarked;

/**
 * The flags and commands for the remedies of Kubernetes' objects. {@link Hints} adds them to a
 * hint.
 */
@NullMarked
final class ObjectRemedies {
  private ObjectRemedies() {}

  static String text(ObjectRemedy remedy) {
    return switch (remedy) {
      case READ_EARLIER_VERSION -> "--at";
      case READ_RAW -> "--raw shows the stored bytes";
      case NAME_ENCRYPTION_CONFIG -> "--encryption-provider-config";
      case NAME_KUBECONFIG -> "--kubeconfig";
      case NAME_CONTEXT -> "--context";
      case APPLY_WITH_KUBECTL -> "lodestone backup get ... --for-apply | kubectl apply -f -";
      case OVERWRITE -> "--overwrite reverts it";
    };
  }
}
