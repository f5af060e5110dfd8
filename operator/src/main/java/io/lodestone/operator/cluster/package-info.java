/**
 * The controller of {@code EtcdCluster}: health, inspections, and the members of the chart's store.
 */
package io.lodestone.operator.cluster;
