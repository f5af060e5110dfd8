/**
 * Keeps a log small: {@link LogCompactor} merges entries into spans, and {@link Expiry} deletes
 * what a policy no longer keeps.
 */
package io.lodestone.repository.retention;
