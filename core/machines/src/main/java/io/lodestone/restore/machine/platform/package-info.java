/**
 * What each way to run etcd implements, and what it says about a member. Start at {@code Platform}.
 */
@NullMarked
package io.lodestone.restore.machine.platform;

import org.jspecify.annotations.NullMarked;
