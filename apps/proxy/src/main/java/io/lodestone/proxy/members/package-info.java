/**
 * What the proxy knows and says of members: it lists proxies instead of members, registers itself
 * among them, and follows changes of the cluster's members. Confined to the proxy thread.
 */
package io.lodestone.proxy.members;
