package io.lodestone.proxy.call;

/**
 * One step of a request on its way to the cluster. It answers the request itself, or calls the next
 * step. Confined to the proxy thread.
 */
@FunctionalInterface
public interface UnaryHandler {
  /** Begins the call. {@code callback} is called once, possibly before this returns. */
  Cancellable call(UnaryRequest request, UnaryCallback callback);
}
