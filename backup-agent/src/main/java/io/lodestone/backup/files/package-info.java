/**
 * Keeps a machine's certificates, tokens and settings in the repository, beside the data. Start at
 * {@link io.lodestone.backup.files.FileKeeper}.
 */
@NullMarked
package io.lodestone.backup.files;

import org.jspecify.annotations.NullMarked;
