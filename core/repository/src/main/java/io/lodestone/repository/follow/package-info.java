/**
 * Cuts the entries of a backup log into the steps that a copy lacks, for {@code LogFeed}. Needs
 * only read access, and runs on the caller's thread.
 */
@NullMarked
package io.lodestone.repository.follow;

import org.jspecify.annotations.NullMarked;
