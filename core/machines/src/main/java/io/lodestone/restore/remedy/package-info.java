/** The remedies that failures of a restore or of a machine name. */
@NullMarked
package io.lodestone.restore.remedy;

import org.jspecify.annotations.NullMarked;
