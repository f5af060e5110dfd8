/** Notices mass deletions while they happen, and keeps the revision before each. */
@NullMarked
package io.lodestone.backup.deletions;

import org.jspecify.annotations.NullMarked;
