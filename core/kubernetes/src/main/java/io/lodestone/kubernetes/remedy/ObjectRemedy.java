package io.lodestone.kubernetes.remedy;

import io.lodestone.api.Remedy;

/** What the hints about Kubernetes' objects advise. */
public enum ObjectRemedy implements Remedy {
  /** Read the object at an earlier point. */
  READ_EARLIER_VERSION,
  /** Read the bytes of the key, undecoded. */
  READ_RAW,
  /** Give the API server's EncryptionConfiguration. */
  NAME_ENCRYPTION_CONFIG,
  /** Name the kubeconfig. */
  NAME_KUBECONFIG,
  /** Name a context of the kubeconfig. */
  NAME_CONTEXT,
  /** Print the manifests, and let kubectl apply them. */
  APPLY_WITH_KUBECTL,
  /** Let the restore replace objects that differ. */
  OVERWRITE
}
