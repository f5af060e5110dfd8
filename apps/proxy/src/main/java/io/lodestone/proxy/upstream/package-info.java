/**
 * The proxy's connections to the cluster. Start at {@link io.lodestone.proxy.upstream.Upstream}.
 *
 * <p>One member gets all calls, until it fails and another one is healthy. No call has a login of
 * the proxy's own. A write is sent again only if the cluster has certainly not executed it. All
 * state is confined to the proxy thread.
 */
package io.lodestone.proxy.upstream;
