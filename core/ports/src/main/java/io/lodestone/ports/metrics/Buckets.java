package io.lodestone.ports.metrics;

/**
 * Computes the upper bounds of histogram buckets. As in etcd, each bound is twice the one before.
 */
public final class Buckets {
  private Buckets() {}

  public static double[] doubling(double first, int count) {
    double[] bounds = new double[count];
    double next = first;
    for (int i = 0; i < count; i++) {
      bounds[i] = next;
      next *= 2;
    }
    return bounds;
  }
}
