/**
 * The client port: gRPC and HTTP/1.1 on one listener, plain or TLS, distinguished by a connection's
 * first bytes. Start reading at {@link io.lodestone.ports.transport.ClientListener}; {@link
 * io.lodestone.ports.transport.ProtocolMultiplexer} is the only class that touches gRPC's
 * internals.
 *
 * <p>Calls and HTTP requests are served on the event loops; nothing here may block.
 */
@NullMarked
package io.lodestone.ports.transport;

import org.jspecify.annotations.NullMarked;
