/**
 * Polls clusters and their backups, so that pages show their state without waiting for them. Start
 * at {@link io.lodestone.console.monitor.Fleet}.
 *
 * <p>Each cluster has one thread for its members and one for its repository. They publish immutable
 * records, which any thread reads. So one that hangs delays nothing else.
 */
package io.lodestone.console.monitor;
