/**
 * Carries out the operator's commands; start at {@link MigrationControl}. {@link
 * MigrationStateMachine} has the steps up to the cutover, and {@link AfterCutover} the rest. Only
 * {@link EtcdBackend} and {@link TransferMethods} know real clusters.
 */
@NullMarked
package io.lodestone.migrate.control;

import org.jspecify.annotations.NullMarked;
