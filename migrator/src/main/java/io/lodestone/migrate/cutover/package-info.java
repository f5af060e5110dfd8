/**
 * The steps that all methods with a new cluster share. Start at {@link NewClusterMethod}; the order
 * of the steps is in {@code control.MigrationStateMachine}.
 */
@NullMarked
package io.lodestone.migrate.cutover;

import org.jspecify.annotations.NullMarked;
