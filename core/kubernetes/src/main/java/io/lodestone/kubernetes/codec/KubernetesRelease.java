package io.lodestone.kubernetes.codec;

/**
 * The release of the API server whose JSON is wanted. Releases differ in which empty fields they
 * show. Finding the release may cost requests, so it is asked only where the answer matters.
 */
@FunctionalInterface
public interface KubernetesRelease {
  KubernetesRelease NEWEST = minor -> true;

  /** Whether the API server is Kubernetes {@code 1.minor} or newer. */
  boolean isAtLeast(int minor);
}
