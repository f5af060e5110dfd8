/**
 * The controller of {@code EtcdRestore}, and the worker that its Jobs run. Start at {@link
 * io.lodestone.operator.restore.RestoreReconciler}.
 */
package io.lodestone.operator.restore;
