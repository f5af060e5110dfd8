/**
 * Serves a job's metrics over HTTP: {@link io.lodestone.metrics.MetricsServer}. A store and a proxy
 * serve theirs on their ports for clients instead.
 */
@NullMarked
package io.lodestone.metrics;

import org.jspecify.annotations.NullMarked;
