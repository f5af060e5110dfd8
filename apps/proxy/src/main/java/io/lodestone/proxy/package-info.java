/**
 * A proxy in front of an etcd cluster: it shares watches, renewals and reads among its clients,
 * counts and limits what they do, and holds their writes during a cutover. Start at {@link
 * io.lodestone.proxy.ProxyServer}, which wires the parts.
 *
 * <p>One thread owns all state, so nothing here has a lock. The proxy decides neither permissions
 * nor results; every response is one that the cluster has given to a call with the client's token.
 *
 * <p>{@code DownstreamCalls} hands every call to the proxy's one thread, which never blocks; up to
 * three more serve connections. A unary call passes {@code UnaryCallListener}, {@code
 * MemberListRewriter}, {@code RangeLimiter}, {@code NamespaceRewriter}, {@code WriteHold}, {@code
 * RangeCache}, {@code RangeCoalescer} and {@code UnaryForwarder}. Watches pass {@code SharedWatch},
 * and renewals {@code SharedRenewal}. Watches that catch up share a stream of their own, so they
 * delay no others.
 *
 * <p>While clients have yet to take a quarter of the heap, responses above 16 KiB wait. While
 * another quarter waits or arrives, large reads are refused. Idle clients and prefixes are
 * forgotten within half an hour.
 */
package io.lodestone.proxy;
