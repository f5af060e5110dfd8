/**
 * Reads the objects of a Kubernetes cluster from the backup of its etcd, as an API server would
 * serve them. Start at {@link io.lodestone.kubernetes.backup.KubernetesBackup}. Memory holds one
 * object at a time. Everything is confined to the caller's thread.
 *
 * <p>The way of an object: {@code resource.ObjectQuery} reads kubectl's arguments, {@code
 * ClusterObjects} gets the rows, {@code codec} decrypts and decodes them, {@code conversion}
 * chooses the API version, and {@code print} masks and prints. One built-in object costs the
 * look-up of its key; a custom resource also needs its definition; anything else reads a prefix.
 * Objects are decoded one at a time, and one with very many small fields takes up to 30 MiB for
 * each version.
 */
package io.lodestone.kubernetes.backup;
