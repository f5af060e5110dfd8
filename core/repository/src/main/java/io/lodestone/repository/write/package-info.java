/**
 * Appends to a backup. {@link Writers} opens a {@link RepositoryWriter}, which builds entries and
 * bases and uploads their parts. {@link FencedLogWriter} keeps other writers out.
 */
package io.lodestone.repository.write;
