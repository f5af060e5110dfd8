/**
 * A repository as a whole in its object store. Start at {@link RepositoryStorage}. {@link
 * RepositoryRoot} keeps the format version, and {@link LockRenewal} the object locks.
 */
@NullMarked
package io.lodestone.repository.storage;

import org.jspecify.annotations.NullMarked;
