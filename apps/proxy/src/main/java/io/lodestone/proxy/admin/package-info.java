/**
 * Maintenance mode, the switch to another cluster, and the gRPC service by which operators and
 * migrations control them. State is confined to the proxy thread.
 */
package io.lodestone.proxy.admin;
