/**
 * What a machine keeps about its backups: the agent's folder, and the entries by which it notices a
 * rollback with {@link io.lodestone.repository.verdict.RollbackCheck}.
 */
@NullMarked
package io.lodestone.repository.state;

import org.jspecify.annotations.NullMarked;
