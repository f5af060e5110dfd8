/** Stops writes on a cluster, and allows them again. {@link Fences} chooses the {@link Fence}. */
@NullMarked
package io.lodestone.migrate.fence;

import org.jspecify.annotations.NullMarked;
