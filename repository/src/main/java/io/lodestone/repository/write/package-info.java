/**
 * Builds entries, uploads their parts, and appends them to a log that has one writer at a time.
 * Start with {@link FencedLogWriter}.
 */
package io.lodestone.repository.write;
