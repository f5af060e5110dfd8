/**
 * The metrics that every server has, of its calls and its process, under etcd's names and in its
 * format. {@link io.lodestone.ports.metrics.MetricList} registers and prints them. Thread-safe.
 */
@NullMarked
package io.lodestone.ports.metrics;

import org.jspecify.annotations.NullMarked;
