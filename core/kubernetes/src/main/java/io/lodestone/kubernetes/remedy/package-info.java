/** The remedies that the hints of this module name. Every other package of it may use them. */
@NullMarked
package io.lodestone.kubernetes.remedy;

import org.jspecify.annotations.NullMarked;
