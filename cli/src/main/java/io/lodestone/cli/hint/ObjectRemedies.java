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
      case READ_EARLIER_VERSION ->
          "choose the point with --at ('backup history' lists the versions)";
      case READ_RAW -> "--raw shows the stored bytes";
      case NAME_ENCRYPTION_CONFIG -> "pass it with --encryption-provider-config";
      case NAME_KUBECONFIG -> "use --kubeconfig";
      case NAME_CONTEXT -> "use --context";
      case APPLY_WITH_KUBECTL -> "lodestone backup get ... --for-apply | kubectl apply -f -";
      case OVERWRITE -> "--overwrite reverts it";
    };
  }
}
