/**
 * A proxy in front of an etcd cluster: it shares watches, renewals and reads among its clients,
 * counts and limits what they do, and holds their writes during a cutover. Start at {@link
 * io.lodestone.proxy.ProxyServer}, which wires the parts.
 *
 * <p>One thread owns all state, so nothing here has a lock. The proxy decides neither permissions
 * nor results; every response is one that the cluster has given to a call with the client's token.
 */
package io.lodestone.proxy;
