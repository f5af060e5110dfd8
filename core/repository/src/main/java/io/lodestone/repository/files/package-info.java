/**
 * Keeps the files that a member needs besides its data: certificates, tokens and settings. {@link
 * io.lodestone.repository.files.FileSet} is those of one machine at one time, and {@link
 * io.lodestone.repository.files.FileSets} stores them, always encrypted.
 */
@NullMarked
package io.lodestone.repository.files;

import org.jspecify.annotations.NullMarked;
