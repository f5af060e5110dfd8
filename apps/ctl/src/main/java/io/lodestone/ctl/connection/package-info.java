/**
 * Reaches a cluster as etcdctl does: calls wait for a connection until their timeout, reads are
 * repeated, watches and keepalives move to another member. Start at {@link
 * io.lodestone.ctl.connection.CtlCluster}. All calls block, and end when their thread is
 * interrupted.
 */
package io.lodestone.ctl.connection;
