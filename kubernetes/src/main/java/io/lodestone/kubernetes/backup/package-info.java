/**
 * Reads the objects of a Kubernetes cluster from the backup of its etcd, as an API server would
 * serve them. Start at {@link io.lodestone.kubernetes.backup.KubernetesBackup}. Memory holds one
 * object at a time. Everything is confined to the caller's thread.
 */
package io.lodestone.kubernetes.backup;
