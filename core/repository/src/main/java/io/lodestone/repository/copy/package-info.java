/**
 * Copies lineages into a second repository, and continues where the last copy ended. Start with
 * {@link RepositoryCopy}.
 */
package io.lodestone.repository.copy;
