/**
 * Lists what a repository can restore, from headers alone. Start at {@link RepositoryDescriber}.
 */
@NullMarked
package io.lodestone.repository.describe;

import org.jspecify.annotations.NullMarked;
