/**
 * The console: clusters, keys, backups and migrations in a browser. {@link
 * io.lodestone.console.Console} wires the parts, and {@code web.Routes} lists all pages.
 *
 * <p>Packages from the top down: {@code web} serves what {@code page} collects; {@code action}
 * changes things; {@code keys} reads clusters and backups; {@code monitor} polls them. The console
 * stores nothing but its audit log.
 */
package io.lodestone.console;
