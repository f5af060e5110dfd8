/**
 * What all parts of the proxy share: the thread that owns their state, a client's call, and the
 * interface of the steps that a request passes on its way to the cluster ({@link
 * io.lodestone.proxy.call.UnaryHandler}).
 */
package io.lodestone.proxy.call;
