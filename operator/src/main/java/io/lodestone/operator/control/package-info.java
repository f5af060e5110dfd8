/**
 * What all controllers share: the frame of a reconciliation, calls that must not block one, and the
 * objects that a resource owns. Start at {@link io.lodestone.operator.control.ResourceReconciler}.
 */
package io.lodestone.operator.control;
