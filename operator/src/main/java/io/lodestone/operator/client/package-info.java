/**
 * Sets up, checks and restores the etcd of a StatefulSet with only a kubeconfig. These classes
 * write the operator's resources and read their status; they contact neither etcd nor the bucket.
 * Start at {@link io.lodestone.operator.client.StatefulSetClient}. All are confined to one thread.
 */
@NullMarked
package io.lodestone.operator.client;

import org.jspecify.annotations.NullMarked;
