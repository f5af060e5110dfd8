/** The remedies that the hints of a replica name. All packages of the module use them. */
@NullMarked
package io.lodestone.replica.remedy;

import org.jspecify.annotations.NullMarked;
