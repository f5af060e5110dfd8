/**
 * Proves two running clusters equal without reading a database while writers wait. Start reading at
 * {@link io.lodestone.migrate.proof.RunningProof}.
 */
@NullMarked
package io.lodestone.migrate.proof;

import org.jspecify.annotations.NullMarked;
