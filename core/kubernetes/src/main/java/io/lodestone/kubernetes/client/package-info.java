/**
 * Sends JSON to the API server that a kubeconfig names. Start at {@link
 * io.lodestone.kubernetes.client.Kubeconfig}. There is no default server, and no other context
 * stands in for a missing one: a restore must not reach a cluster by accident.
 */
package io.lodestone.kubernetes.client;
