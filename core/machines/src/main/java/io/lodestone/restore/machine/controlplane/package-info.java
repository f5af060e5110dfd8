/** Stops and starts Kubernetes' control plane around a member. Start at {@code ControlPlane}. */
@NullMarked
package io.lodestone.restore.machine.controlplane;

import org.jspecify.annotations.NullMarked;
