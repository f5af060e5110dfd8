/**
 * A migration's numbers for Prometheus: {@link io.lodestone.migrate.metrics.MigrationPages} serves
 * the journal and the status from the migration's directory, as {@code migrate status} prints them.
 * They are read anew for each scrape, on the port's thread.
 */
package io.lodestone.migrate.metrics;
