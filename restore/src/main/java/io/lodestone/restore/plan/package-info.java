/** What a recovery or a rejoin will do, and how it reports its progress. */
@NullMarked
package io.lodestone.restore.plan;

import org.jspecify.annotations.NullMarked;
