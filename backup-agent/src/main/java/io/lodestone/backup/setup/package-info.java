/** Sets up the backups of a cluster, and proves that they work. */
@NullMarked
package io.lodestone.backup.setup;

import org.jspecify.annotations.NullMarked;
