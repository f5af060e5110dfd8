/** Takes a cutover back, exactly or by a merge. Start at {@link Rollback}. */
@NullMarked
package io.lodestone.migrate.rollback;

import org.jspecify.annotations.NullMarked;
