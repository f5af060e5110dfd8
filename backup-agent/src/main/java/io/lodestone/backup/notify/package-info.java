/** Tells people when a backup breaks and when it heals, without a monitoring system. */
@NullMarked
package io.lodestone.backup.notify;

import org.jspecify.annotations.NullMarked;
