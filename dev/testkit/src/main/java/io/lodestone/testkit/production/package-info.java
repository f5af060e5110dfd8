/**
 * A setting like production, and applications that judge it. {@link ProductionCluster} runs stock
 * etcd as kubeadm does. {@link Applications} use a cluster while a test backs it up, restores or
 * migrates it, and report broken guarantees. {@link io.lodestone.testkit.FlakyTcpProxy} adds
 * distance.
 */
@NullMarked
package io.lodestone.testkit.production;

import org.jspecify.annotations.NullMarked;
