/** Keeps the findings of scheduled inspections beside a backup. */
@NullMarked
package io.lodestone.repository.inspections;

import org.jspecify.annotations.NullMarked;
