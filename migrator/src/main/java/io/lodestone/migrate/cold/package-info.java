/** Moves the data of a stopped cluster into a running one. Start at {@code ColdMigration}. */
@NullMarked
package io.lodestone.migrate.cold;

import org.jspecify.annotations.NullMarked;
