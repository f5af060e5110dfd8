/**
 * Turns what resources refer to into the settings that the libraries take. Start at {@link
 * io.lodestone.operator.access.References}. A reference never leaves the namespace of its resource.
 *
 * <p>Secrets travel by name. Each pod has them as files {@code ROOT/SECRET/KEY}: the operator
 * fetches its own, and the kubelet mounts those of Jobs and replicas.
 */
package io.lodestone.operator.access;
