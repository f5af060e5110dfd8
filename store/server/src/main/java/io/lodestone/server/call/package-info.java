/**
 * What every service of the store needs to answer one call: the interceptors that check it, and the
 * response header ({@link io.lodestone.server.call.ResponseHeaders}). Start reading at {@link
 * io.lodestone.server.call.UnaryResponses}.
 *
 * <p>Everything here is thread-safe and never blocks: calls arrive on the event loops of the
 * transport.
 */
package io.lodestone.server.call;
