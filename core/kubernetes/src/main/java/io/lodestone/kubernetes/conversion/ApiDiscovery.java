package io.lodestone.kubernetes.conversion;

import io.lodestone.kubernetes.codec.KubernetesRelease;

/** Tells which release an API server is, and which API versions it serves. */
public interface ApiDiscovery extends KubernetesRelease {
  /** Whether the server is known to serve this version of a group. */
  boolean serves(String group, String version);
}
