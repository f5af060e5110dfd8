/**
 * Renewals of leases for many clients on few streams to the cluster. Start at {@link
 * io.lodestone.proxy.lease.KeepAliveMultiplexer}. All state is confined to the proxy thread.
 */
package io.lodestone.proxy.lease;
