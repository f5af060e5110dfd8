/** The least work that a job needs, to show how far tuning can go. Start at {@link BaseFloor}. */
@NullMarked
package io.lodestone.bench.floor;

import org.jspecify.annotations.NullMarked;
