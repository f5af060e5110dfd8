/**
 * Brings objects of a backup back through an API server, never by writing into etcd. {@link
 * io.lodestone.kubernetes.apply.ApplyPlan} chooses, orders and cleans them, and {@link
 * io.lodestone.kubernetes.apply.ObjectRestore} creates them. Confined to the caller's thread.
 */
package io.lodestone.kubernetes.apply;
