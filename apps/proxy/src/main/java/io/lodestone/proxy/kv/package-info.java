/**
 * The steps of a request with keys: its namespace, the limit on ranges, the cache, and the sharing
 * of equal reads. Each step is a {@link io.lodestone.proxy.call.UnaryHandler}, confined to the
 * proxy thread.
 */
package io.lodestone.proxy.kv;
