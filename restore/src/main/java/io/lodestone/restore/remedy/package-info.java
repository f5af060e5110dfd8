/** The remedies that failures of a restore name. Every other package of the module may use them. */
@NullMarked
package io.lodestone.restore.remedy;

import org.jspecify.annotations.NullMarked;
