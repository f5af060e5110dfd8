/**
 * Runs a migration ({@link MigrationStateMachine}), or sends requests to the process that does
 * ({@link RemoteControl}).
 */
@NullMarked
package io.lodestone.migrate.control;

import org.jspecify.annotations.NullMarked;
