/**
 * A repository as a whole in its object store. Start at {@link Repository}. {@link RepositoryRoot}
 * keeps the format version.
 */
@NullMarked
package io.lodestone.repository.storage;

import org.jspecify.annotations.NullMarked;
