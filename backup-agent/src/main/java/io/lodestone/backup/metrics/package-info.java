/**
 * The metrics and health of a running agent: {@link AgentMetrics} for Prometheus, with one {@link
 * ClusterMetrics} for each cluster, and {@link StatusPages}, which shows both this and the agent's
 * health over HTTP. All of it is thread-safe.
 */
package io.lodestone.backup.metrics;
