/**
 * The files through which the processes of a migration share its journal, status and requests.
 * Start at {@code MigrationDirectory}.
 */
@NullMarked
package io.lodestone.migrate.directory;

import org.jspecify.annotations.NullMarked;
