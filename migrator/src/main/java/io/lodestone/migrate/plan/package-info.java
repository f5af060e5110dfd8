/** Checks a migration before it begins, and chooses its method. Nothing here changes a cluster. */
@NullMarked
package io.lodestone.migrate.plan;

import org.jspecify.annotations.NullMarked;
