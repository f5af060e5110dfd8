/**
 * The commands for leases, and those that hold a key by a lease: {@code lock} and {@code elect}.
 */
package io.lodestone.ctl.lease;
