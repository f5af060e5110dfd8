/**
 * Who does what, and how much each client may do. {@link io.lodestone.proxy.traffic.TrafficLedger}
 * counts, {@link io.lodestone.proxy.traffic.ClientLimiter} refuses. Every table is bounded, since
 * clients choose the names in it. Confined to the proxy thread.
 */
package io.lodestone.proxy.traffic;
