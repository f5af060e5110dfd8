/**
 * Imitates kine, of which no package can be installed. What it serves and refuses follows kine's
 * {@code pkg/server} and {@code pkg/logstructured} at commit caf3270. Its keys never expire.
 */
@NullMarked
package io.lodestone.testkit.kine;

import org.jspecify.annotations.NullMarked;
