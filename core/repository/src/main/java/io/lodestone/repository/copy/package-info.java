/**
 * Copies a log into a second repository, and continues where the last copy ended. Start with {@link
 * RepositoryCopyRun}.
 */
package io.lodestone.repository.copy;
