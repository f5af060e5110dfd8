/**
 * Brings objects of a backup back through an API server, never by writing into etcd. {@link
 * io.lodestone.kubernetes.apply.ApplyPlan} chooses, orders and cleans them, and {@link
 * io.lodestone.kubernetes.apply.ObjectRestore} creates them. Confined to the caller's thread.
 *
 * <p>The order is namespace, definitions, policies, accounts and configuration, roles, volume
 * claims, Services, workloads, custom resources, quotas, webhooks. Objects that had owners come
 * last.
 */
package io.lodestone.kubernetes.apply;
