/**
 * Keeps a log small: {@link LogCompactor} merges entries into spans, and {@link Expiry} deletes
 * what a policy no longer keeps. {@link LockRenewal} renews the object locks of what stays.
 */
package io.lodestone.repository.retention;
