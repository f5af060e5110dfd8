/**
 * The Kubernetes operator. {@link io.lodestone.operator.LodestoneOperator} wires it; {@code crd}
 * has the resources, and each of them has a package with its controller.
 *
 * <p>Operators elect no leader: any number may run at once. See ADR 18.
 */
package io.lodestone.operator;
