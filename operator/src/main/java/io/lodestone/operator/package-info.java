/**
 * The Kubernetes operator. {@link io.lodestone.operator.LodestoneOperator} wires it; {@code crd}
 * has the resources, and each of them has a package with its controller.
 *
 * <p>Operators elect no leader: any number may run at once. See ADR 18.
 *
 * <p>{@code Controllers} runs one reconciler for each kind, in the namespaces that {@code
 * NamespaceAccess} finds permitted. {@code control.ResourceReconciler} runs one step and stores the
 * status, and {@code BackgroundCalls} asks clusters and repositories on other threads. {@code
 * job.WorkerJob} starts restores and migrations, which report through {@code JobChannel}. With
 * volumes that are bound to nodes, the Jobs prefer different nodes, but are not forced onto them.
 */
package io.lodestone.operator;
