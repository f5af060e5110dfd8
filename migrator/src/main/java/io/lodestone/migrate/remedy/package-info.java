/**
 * The remedies that the hints of a migration or a copy name. All packages of the module use them.
 */
@NullMarked
package io.lodestone.migrate.remedy;

import org.jspecify.annotations.NullMarked;
