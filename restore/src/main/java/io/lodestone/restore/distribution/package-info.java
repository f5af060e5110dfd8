/**
 * Writes a snapshot in the form that a distribution's own restore command takes. Start at {@link
 * io.lodestone.restore.distribution.BackupLayout}. The layouts follow the distributions' source
 * code, which each class names.
 */
@NullMarked
package io.lodestone.restore.distribution;

import org.jspecify.annotations.NullMarked;
