package io.lodestone.operator.client;

import io.lodestone.api.Remedy;

/** What the hints about a StatefulSet advise. */
public enum StatefulSetRemedy implements Remedy {
  /** Name the repository and its keyset. */
  NAME_REPOSITORY,
  /** Let the restore give root the release's password. */
  RESET_ROOT_PASSWORD
}
