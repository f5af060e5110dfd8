/** Sums up a backup in a sentence, and says what needs a person. */
@NullMarked
package io.lodestone.backup.status;

import org.jspecify.annotations.NullMarked;
