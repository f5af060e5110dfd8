/**
 * Kubernetes' resources as kubectl names them, and the etcd keys under which they are stored. Start
 * at {@link io.lodestone.kubernetes.resource.ObjectQuery}. Does no I/O of its own.
 */
package io.lodestone.kubernetes.resource;
