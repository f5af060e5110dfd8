/**
 * Reads keys and their histories from a backup without restoring it. Start at {@link
 * BackupContents}.
 */
@NullMarked
package io.lodestone.repository.contents;

import org.jspecify.annotations.NullMarked;
