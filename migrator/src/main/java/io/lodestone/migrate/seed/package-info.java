/** Writes the data directories of a new cluster, and starts its members. */
@NullMarked
package io.lodestone.migrate.seed;

import org.jspecify.annotations.NullMarked;
